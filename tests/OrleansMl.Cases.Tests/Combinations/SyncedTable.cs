using System.Net;
using System.Net.Sockets;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Cases.Tests.Combinations;

/// <summary>The dataset <c>mix-synced</c>: the test split as PostgreSQL returns it, with the database's own types.</summary>
internal static class SyncedTable
{
    public const string Name = "mix-synced";

    private static readonly Dictionary<string, string> Types = new()
    {
        ["at"] = "timestamp",
        ["city"] = "char(8)",
        ["km"] = "smallint",
        ["вес"] = "numeric(6, 2)",
        ["длина"] = "real",
        ["note"] = "varchar(80)",
        ["sticker"] = "text",
        ["fare"] = "bigint",
        ["late"] = "boolean",
        ["wet"] = "boolean",
        ["rushed"] = "boolean",
        ["part"] = "text",
    };

    public static async Task CreateAsync(CombinationSession session)
    {
        var rows = session.Tables.Test.Select(row =>
            $"({string.Join(", ", Types.Select(column => $"'{row[column.Key]}'::{column.Value}"))})"
        );
        var query =
            $"SELECT * FROM (VALUES {string.Join(", ", rows)}) AS mix ({string.Join(", ", Types.Keys)})";

        // PostgreSQL may run as another user, who cannot enter the silo's folder.
        var folder = Path.Combine(Path.GetTempPath(), $"oml-source-{Guid.NewGuid():N}");
        var server = await TestScript.RunAsync(
            "postgres",
            "start",
            $"{folder}/data",
            $"{FindFreePort()}"
        );
        try
        {
            await File.WriteAllTextAsync(
                session.Scratch("connection-string"),
                server,
                CombinationSession.Token
            );
            await session.RunAsync(
                "dataset",
                "sync",
                Name,
                "--connection",
                "cases",
                "--query",
                query,
                "--cursor",
                "at",
                "--split-by",
                "part"
            );
        }
        finally
        {
            await TestScript.RunAsync("postgres", "stop", $"{folder}/data");
            Directory.Delete(folder, recursive: true);
        }
    }

    private static int FindFreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
