using System.CommandLine;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Connections;

namespace OrleansMl.Cli.Datasets;

internal static class ConnectionCommand
{
    private static readonly (string, Func<ConnectionSummary, string>)[] Columns =
    [
        ("connection", each => each.Name),
        ("type", each => $"{each.Type}"),
        ("access", each => each.AllowWrites ? "read, write" : "read"),
        ("description", each => each.Description),
    ];

    public static Command Build() =>
        new Command("connection", "List and test the configured databases and buckets.")
        {
            List(),
            Show(),
            Test(),
        }.Examples("oml connection list", "oml connection test warehouse");

    private static Command List() =>
        new Command(
            "list",
            "List your projects' connections. An administrator defines them in the silos' configuration (OrleansMl:Sources)."
        )
            .Examples("oml connection list")
            .Runs(async session =>
                session.List(
                    await session.Client.Datasets.ListConnectionsAsync(session.Stopping),
                    Columns
                )
            );

    private static Command Show()
    {
        var command = new Command("show", "Show a connection's type and access.").Examples(
            "oml connection show warehouse"
        );
        var name = command.Argument<string>("NAME", "The connection.");
        return command.Shows(
            async session =>
                (
                    await session.Client.Datasets.ListConnectionsAsync(session.Stopping)
                ).FirstOrDefault(each => each.Name == session.Get(name))
                ?? throw new NotFoundException(
                    $"There is no connection '{session.Get(name)}'. List them with 'oml connection list'."
                ),
            (session, connection) => session.Table([connection], Columns)
        );
    }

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
