using OrleansMl.Benchmarks.Operations;
using OrleansMl.Benchmarks.Reports;

namespace OrleansMl.Benchmarks.Capacity;

/// <summary>
/// Measures what idle silos, unused resources and each kind of operation cost a cluster on PostgreSQL, with real silos and with simulated ones. Each
/// part starts its own cluster, and <c>--more</c> is added to the silos' connection string.
/// docs/operations/capacity.md explains the results.
/// </summary>
internal static class CapacityBench
{
    // The slowest frequent activity of a silo, storing its history of metrics, has this period.
    private static readonly TimeSpan IdleWindow = TimeSpan.FromSeconds(15);

    public static Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        ClusterMeter.KeepCompilerThreads();

        var parts = new SortedDictionary<string, ReportsPart>(StringComparer.Ordinal);
        foreach (var silos in options.IsSmokeTest ? [1] : new[] { 1, 3, 8 })
            parts[$"real-{silos}"] = (_, folder, stop) =>
                MeasureRealAsync(silos, options, folder, stop);
        foreach (var silos in options.IsSmokeTest ? [2] : new[] { 50, 200 })
            parts[$"simulated-{silos}"] = (_, folder, stop) =>
                MeasureSimulatedAsync(silos, options, folder, stop);
        parts["resources"] = ResourcesPart.RunAsync;
        return ReportsBench.RunPartsAsync(parts, options, cancellationToken);
    }

    private static async Task<IReadOnlyList<BenchRow>> MeasureRealAsync(
        int silos,
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        await using var cluster = await BenchCluster.StartAsync(
            silos,
            cancellationToken,
            options.More
        );
        using var loads = new Workloads(cluster.Silos, options, folder, cancellationToken);
        var meter = new ClusterMeter(cluster, cancellationToken);

        // The first window compiles the periodic code.
        await IdleAsync(options, cancellationToken);
        var idle = await meter.MeasureAsync(() => IdleAsync(options, cancellationToken));
        List<BenchRow> rows =
        [
            .. DescribeIdle(idle, silos, "per silo"),
            BenchRow.Measured(
                "idle: connections",
                "per silo",
                await meter.CountConnectionsAsync() / (double)silos
            ),
            BenchRow.Measured(
                "idle: memory",
                "MiB per silo",
                cluster.Silos.Average(silo => silo.ResidentBytes) / (1 << 20)
            ),
        ];

        await loads.PrepareTasksAsync();
        await loads.PrepareModelsAndDevicesAsync();
        rows.AddRange(await MeasureAsync("task", loads.RunTasksAsync, meter, idle, options));
        rows.AddRange(await MeasureAsync("new model", loads.AddModelsAsync, meter, idle, options));
        rows.AddRange(await MeasureAsync("prediction", loads.PredictAsync, meter, idle, options));
        rows.AddRange(await MeasureAsync("check-in", loads.CheckInAsync, meter, idle, options));
        rows.AddRange(
            await MeasureAsync("device update", loads.RunRoundsAsync, meter, idle, options)
        );
        rows.Add(
            BenchRow.Measured(
                "after the loads: connections",
                "per silo",
                await meter.CountConnectionsAsync() / (double)silos
            )
        );
        return rows.ConvertAll(row => row with { Name = $"{silos} real, {row.Name}" });
    }

    private static async Task<IReadOnlyList<BenchRow>> MeasureSimulatedAsync(
        int silos,
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        await using var cluster = await BenchCluster.StartAsync(
            silos: 1,
            cancellationToken,
            options.More
        );
        // Fewer tasks, because each can be much slower here.
        using var loads = new Workloads(
            cluster.Silos,
            options with
            {
                Scale = options.Scale / 3,
            },
            folder,
            cancellationToken
        );
        var meter = new ClusterMeter(cluster, cancellationToken);
        await loads.PrepareTasksAsync();

        // A smoke test would end before some activities had their turn.
        await using var simulation = new SimulatedSilos(
            cluster,
            silos,
            hurries: options.IsSmokeTest
        );
        await simulation.StartAsync(cancellationToken);
        await IdleAsync(options, cancellationToken);

        simulation.Times.Clear();
        var idle = await meter.MeasureAsync(() => IdleAsync(options, cancellationToken));
        List<BenchRow> rows =
        [
            .. DescribeIdle(idle, silos: 1, "in all"),
            .. simulation.Times.Describe("idle"),
        ];

        simulation.Times.Clear();
        rows.AddRange(await MeasureAsync("task", loads.RunTasksAsync, meter, idle, options));
        rows.AddRange(simulation.Times.Describe("during the tasks"));
        rows.Add(
            BenchRow.AtMost(
                "lost leases",
                "leases",
                await simulation.CountLostLeasesAsync(cancellationToken),
                0
            )
        );
        await simulation.StopAsync();
        return rows.ConvertAll(row => row with { Name = $"{silos} simulated, {row.Name}" });
    }

    private static Task IdleAsync(BenchOptions options, CancellationToken cancellationToken) =>
        Task.Delay(
            options.IsSmokeTest ? TimeSpan.FromSeconds(0.1) : IdleWindow,
            TimeProvider.System,
            cancellationToken
        );

    private static BenchRow[] DescribeIdle(ClusterUsage idle, int silos, string scope) =>
        [
            BenchRow.Measured(
                "idle: silo CPU",
                $"% of a core {scope}",
                100 * idle.SiloCpu / idle.Seconds / silos
            ),
            BenchRow.Measured(
                "idle: database CPU",
                $"% of a core {scope}",
                100 * idle.DatabaseCpu / idle.Seconds / silos
            ),
            BenchRow.Measured(
                "idle: statements",
                $"1/s {scope}",
                idle.Statements / idle.Seconds / silos
            ),
        ];

    /// <summary>Runs a load once to warm up and then once per round, and returns the median cost of one of its operations.</summary>
    private static async Task<BenchRow[]> MeasureAsync(
        string operation,
        Func<Task<int>> load,
        ClusterMeter meter,
        ClusterUsage idle,
        BenchOptions options
    )
    {
        if (!options.IsSmokeTest)
            await load();

        List<(ClusterUsage Usage, int Count)> rounds = [];
        while (rounds.Count < options.Rounds)
        {
            var count = 0;
            var usage = await meter.MeasureAsync(async () => count = await load());
            rounds.Add((usage.Above(idle), count));
        }

        return
        [
            BenchRow.Measured($"{operation}: silo CPU", "ms", 1_000 * Each(usage => usage.SiloCpu)),
            BenchRow.Measured(
                $"{operation}: database CPU",
                "ms",
                1_000 * Each(usage => usage.DatabaseCpu)
            ),
            BenchRow.Measured($"{operation}: statements", "", Each(usage => usage.Statements)),
            BenchRow.Measured(
                $"{operation}: rate on this machine",
                "1/s",
                1 / Each(usage => usage.Seconds)
            ),
        ];

        double Each(Func<ClusterUsage, double> total) =>
            BenchRow.Median(rounds.ConvertAll(round => total(round.Usage) / round.Count));
    }
}
