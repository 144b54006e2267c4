using System.CommandLine;

namespace OrleansMl.Cli.Datasets;

internal static class ConnectionCommand
{
    public static Command Build() =>
        new Command("connection", "List and test the configured databases and buckets.")
        {
            List(),
            Test(),
        }.Examples("oml connection ls", "oml connection test warehouse");

    private static Command List() =>
        new Command(
            "ls",
            "List your projects' connections. An administrator defines them in the silos' configuration (OrleansMl:Sources)."
        )
            .Examples("oml connection ls")
            .Runs(async session =>
            {
                var connections = await session.Client.Datasets.ListConnectionsAsync(
                    session.Stopping
                );
                session.Result(
                    connections,
                    () =>
                        session.Table(
                            ["connection", "type", "access", "description"],
                            connections.Select(
                                IReadOnlyList<string> (each) =>
                                    [
                                        each.Name,
                                        $"{each.Type}",
                                        each.AllowWrites ? "read, write" : "read",
                                        each.Description,
                                    ]
                            )
                        )
                );
            });

    private static Command Test()
    {
        var command = new Command(
            "test",
            "Check that a silo can connect and authenticate."
        ).Examples("oml connection test warehouse");
        var name = command.Argument<string>("NAME", "The connection.");
        return command.Runs(async session =>
        {
            var connection = await session.Client.Datasets.TestConnectionAsync(
                session.Get(name),
                session.Stopping
            );
            session.Result(connection, $"{connection.Name}: connected");
        });
    }
}
