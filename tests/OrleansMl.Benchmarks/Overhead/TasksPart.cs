using OrleansMl.Benchmarks.Federated;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Benchmarks.Overhead;

/// <summary>Measures what a task costs apart from its own work, through the HTTP API of a newly started silo, on both databases.</summary>
internal static class TasksPart
{
    private const int FullCount = 1_000;
    private const int Callers = 16;
    private const double LimitMilliseconds = 10;

    public static async Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    ) =>
        [
            await MeasureAsync(DatabaseProvider.Sqlite, "SQLite", options, cancellationToken),
            await MeasureAsync(
                DatabaseProvider.PostgreSql,
                "PostgreSQL",
                options,
                cancellationToken
            ),
        ];

    private static async Task<BenchRow> MeasureAsync(
        DatabaseProvider provider,
        string name,
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        // Without a server, the silo uses its embedded database.
        await using var server =
            provider == DatabaseProvider.Sqlite
                ? null
                : await BenchDatabase.StartAsync(provider, cancellationToken);
        await using var silo = await BenchSilo.StartAsync(
            BenchSilo.AllRoles,
            cancellationToken,
            server?.SiloArguments ?? []
        );
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [silo.Url] }
        );
        var tasks = new TrivialTasks(client);
        await tasks.PrepareAsync(silo.Folder, cancellationToken);

        var count = options.Scaled(FullCount, 2);
        List<double> wall = [],
            cpu = [];
        for (var round = 0; round < options.Rounds; round++)
        {
            var before = ProcessorTime();
            var elapsed = await tasks.RunAsync(count, Callers, cancellationToken);
            var used = ProcessorTime() - before;
            wall.Add(elapsed.TotalMilliseconds / count);
            cpu.Add(used.TotalMilliseconds / count);
        }

        List<double> alone = [];
        for (var i = 0; i <= count / 20; i++)
            alone.Add((await tasks.RunAsync(1, 1, cancellationToken)).TotalMilliseconds);

        return BenchRow.Below(
            $"{count:N0} trivial tasks on {name}, each",
            "ms",
            wall,
            LimitMilliseconds,
            $"{BenchRow.Median(cpu):0.0} ms of CPU time in the silo and the database; the first round, on a cold silo, takes {wall[0]:0.0} ms ({cpu[0]:0.0} ms of CPU time); one task alone takes {BenchRow.Median(alone):0.0} ms from submission to result"
        );

        TimeSpan ProcessorTime() =>
            silo.ProcessorTime + (server?.ServerProcessorTime ?? TimeSpan.Zero);
    }
}
