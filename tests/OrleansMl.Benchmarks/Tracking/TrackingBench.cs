using OrleansMl.Benchmarks.Operations;

namespace OrleansMl.Benchmarks.Tracking;

/// <summary>Compares logging and searching with MLflow's server, both on SQLite, and measures how both grow with the stored data.</summary>
internal static class TrackingBench
{
    private const int BatchSize = 1000;
    private const int PageSize = 100;

    private static readonly (string Name, string Filter, string[] OrderBy)[] Searches =
    [
        ("newest", "", []),
        ("best by a metric", "", ["metrics.m0 DESC"]),
        ("metric filter", "metrics.m0 > 0.9", []),
        ("parameter filter, by a metric", "params.p0 = '1'", ["metrics.m1"]),
        ("both filters, by a metric", "metrics.m0 > 0.5 AND params.p0 = '1'", ["metrics.m1 DESC"]),
        ("by a parameter with ties", "", ["params.p0 DESC"]),
        ("one run by name", "attributes.run_name = 'run 17'", []),
    ];

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var (few, many) = (options.Scaled(2000, min: 20), options.Scaled(100_000));
        var problem = await PythonPeer.FindProblemAsync(options, ["mlflow"], cancellationToken);
        await using var peerServer = problem is null
            ? await MlflowServer.StartAsync(options, cancellationToken)
            : null;
        await using var silo = await BenchSilo.StartAsync(["gateway", "serve"], cancellationToken);
        await using var largeSilo = await BenchSilo.StartAsync(
            ["gateway", "serve"],
            cancellationToken
        );
        using var ours = new TrackingLoad(silo.Url, cancellationToken);
        using var large = new TrackingLoad(largeSilo.Url, cancellationToken);
        using var peer = peerServer is null
            ? null
            : new TrackingLoad(peerServer.Url, cancellationToken);

        if (peerServer is not null)
            await SeededRuns.WriteToMlflowAsync(
                peerServer.Database,
                SeededRuns.Generate(few),
                cancellationToken
            );
        await SeededRuns.WriteToSiloAsync(silo.Folder, SeededRuns.Generate(few), cancellationToken);
        if (largeSilo != silo)
            await SeededRuns.WriteToSiloAsync(
                largeSilo.Folder,
                SeededRuns.Generate(many),
                cancellationToken
            );

        List<BenchRow> rows = [];
        var brief = TimeSpan.FromSeconds(options.IsSmokeTest ? 0 : 0.4 * Math.Sqrt(options.Scale));

        // The JIT optimizes the silo's code only after it has run for a while.
        foreach (var load in new[] { ours, large })
        {
            await load.LogAsync(1, 1, 8 * brief);
            await load.TimeAsync(
                "runs/search",
                new { experiment_ids = (string[])["0"], max_results = PageSize },
                8 * brief
            );
        }

        foreach (var (name, filter, orderBy) in Searches)
        {
            var search = new
            {
                experiment_ids = (string[])["0"],
                filter,
                order_by = orderBy,
                max_results = PageSize,
            };
            if (
                peer is not null
                && !(await ours.FindAsync(search)).SequenceEqual(await peer.FindAsync(search))
            )
                throw new InvalidOperationException(
                    $"The search '{name}' finds other runs than MLflow's."
                );

            var times = await MeasureAsync(options, [ours, peer, large], load =>
                load.TimeAsync("runs/search", search, brief)
            );
            rows.Add(
                BenchRow.Against(
                    $"search {few:N0} runs: {name}",
                    "ms",
                    times[0],
                    times[1],
                    largerIsBetter: false,
                    problem ?? "",
                    limit: 0.1
                )
            );
            rows.Add(
                BenchRow.Against(
                    $"  {many:N0} runs against our {few:N0}",
                    "ms",
                    times[2],
                    times[0],
                    largerIsBetter: false,
                    limit: 3
                )
            );
        }

        foreach (var (points, clients) in new[] { (1, 1), (1, 8), (BatchSize, 1), (BatchSize, 4) })
        {
            var rates = await MeasureAsync(options, [ours, peer], load =>
                load.LogAsync(points, clients, 3 * brief)
            );
            rows.Add(
                BenchRow.Against(
                    $"log {(points == 1 ? "single metrics" : $"batches of {points:N0}")}, {clients} at a time",
                    "points/s",
                    rates[0],
                    rates[1],
                    largerIsBetter: true,
                    problem ?? "",
                    limit: 10
                )
            );
        }

        rows.Add(await RepeatBatchAsync(ours, options, brief));
        return new BenchReport(
            $"{BenchReport.DescribeMachine()}, MLflow {peerServer?.Version ?? "missing"}, one worker",
            rows
        );
    }

    private static async Task<BenchRow> RepeatBatchAsync(
        TrackingLoad load,
        BenchOptions options,
        TimeSpan duration
    )
    {
        const int Repeated = 10;
        var batches = (int)Math.Ceiling(1_000_000 * options.Scale / BatchSize);
        var (shortRun, longRun) = (await load.CreateRunAsync(), await load.CreateRunAsync());
        for (var i = 0; i < batches; i++)
            await load.PostAsync(
                "runs/log-batch",
                TrackingLoad.Batch(longRun, i * BatchSize, BatchSize)
            );

        var times = await MeasureAsync(options, [longRun, shortRun], run =>
            load.TimeAsync("runs/log-batch", TrackingLoad.Batch(run, 0, Repeated), duration)
        );
        return BenchRow.Against(
            $"repeated batch: a run of {batches * BatchSize:N0} points against our run of {Repeated}",
            "ms",
            times[0],
            times[1],
            largerIsBetter: false,
            limit: 1.25
        );
    }

    /// <summary>Runs the sides in turn, after a warm-up round, and returns each side's values. A missing side has none.</summary>
    private static async Task<List<double>[]> MeasureAsync<TSide>(
        BenchOptions options,
        TSide?[] sides,
        Func<TSide, Task<double>> measure
    )
        where TSide : class
    {
        var values = Array.ConvertAll(sides, _ => new List<double>());
        for (var round = options.IsSmokeTest ? 0 : -1; round < options.Rounds; round++)
        {
            foreach (var (side, measured) in sides.Zip(values))
            {
                if (side is null)
                    continue;

                var value = await measure(side);
                if (round >= 0)
                    measured.Add(value);
            }
        }
        return values;
    }
}
