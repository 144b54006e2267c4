using OrleansMl.Benchmarks.Operations;

namespace OrleansMl.Benchmarks.Capacity;

/// <summary>Measures what unused models and subscriptions add to the load of three idle silos, and the operations that cover all of them.</summary>
internal static class ResourcesPart
{
    private const int Silos = 3;

    // Retention sweeps and the trimming of topics have this period.
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    // Silos share out the partitions of a new subscription within two renewals.
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(10);

    private static readonly (int Models, int Subscriptions)[] Sizes = [(1_200, 100), (10_000, 500)];

    public static async Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        await using var cluster = await BenchCluster.StartAsync(
            Silos,
            cancellationToken,
            options.More
        );
        using var resources = new IdleResources(cluster, folder, cancellationToken);
        var meter = new ClusterMeter(cluster, cancellationToken);
        await resources.PrepareAsync();
        var empty = await MeasureIdleAsync();

        List<BenchRow> rows =
        [
            BenchRow.Measured(
                "no resources, idle: statements",
                "1/s",
                empty.Statements / empty.Seconds
            ),
        ];
        foreach (var size in Sizes.Take(options.IsSmokeTest ? 1 : Sizes.Length))
        {
            var (models, subscriptions) = (
                options.Scaled(size.Models, min: 2),
                options.Scaled(size.Subscriptions)
            );
            await resources.GrowAsync(models, subscriptions);
            rows.AddRange(
                (await MeasureAsync()).Select(row =>
                    row with
                    {
                        Name = $"{models} models and {subscriptions} subscriptions, {row.Name}",
                    }
                )
            );
        }

        return rows;

        async Task<BenchRow[]> MeasureAsync()
        {
            var idle = await MeasureIdleAsync();
            var added = idle.Above(empty);

            // These are too short for the idle load to be subtracted: it comes in bursts.
            var index = await meter.MeasureAsync(resources.ReadIndexAsync);
            var retention = await meter.MeasureAsync(resources.ApplyRetentionAsync);
            return
            [
                BenchRow.AtMost(
                    "idle: added statements",
                    "1/s",
                    added.Statements / added.Seconds,
                    30
                ),
                BenchRow.Measured(
                    "idle: silo CPU",
                    "% of a core per silo",
                    100 * idle.SiloCpu / idle.Seconds / Silos
                ),
                BenchRow.Measured(
                    "idle: added database CPU",
                    "% of a core",
                    100 * added.DatabaseCpu / added.Seconds
                ),
                BenchRow.AtMost("repository index: statements", "", index.Statements, 50),
                .. DescribeCpu("repository index", index),
                BenchRow.Measured("retention pass: statements", "", retention.Statements),
                .. DescribeCpu("retention pass", retention),
                BenchRow.Measured(
                    "event to prediction",
                    "ms",
                    await resources.TimeEventsAsync(options.Scaled(30))
                ),
                BenchRow.AtMost("connections", "in all", await meter.CountConnectionsAsync(), 45),
            ];
        }

        async Task<ClusterUsage> MeasureIdleAsync()
        {
            await WaitAsync(Settling);
            return await meter.MeasureAsync(() => WaitAsync(Window));
        }

        Task WaitAsync(TimeSpan time) =>
            Task.Delay(
                options.IsSmokeTest ? TimeSpan.FromSeconds(0.05) : time,
                TimeProvider.System,
                cancellationToken
            );
    }

    private static BenchRow[] DescribeCpu(string operation, ClusterUsage usage) =>
        [
            BenchRow.Measured($"{operation}: silo CPU", "ms", 1_000 * usage.SiloCpu),
            BenchRow.Measured($"{operation}: database CPU", "ms", 1_000 * usage.DatabaseCpu),
        ];
}
