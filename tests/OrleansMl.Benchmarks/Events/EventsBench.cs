namespace OrleansMl.Benchmarks.Events;

/// <summary>
/// Measures publishing over HTTP on PostgreSQL, beside the release in <c>--baseline</c> and JetStream. CPU time is that of the servers.
/// <c>--only</c> lists any of <c>batches</c>, <c>singles</c>, <c>lone</c>, <c>learn</c> and <c>flushes</c>.
/// </summary>
internal sealed class EventsBench(
    BenchOptions options,
    EventCluster ours,
    EventCluster? baseline,
    CancellationToken cancellationToken
)
{
    private const string NoBaseline = "name an installation of 05d4e53 with --baseline";
    private const string PerCpuSecond = "events/CPU s";

    // The JIT compiles hot code twice, in the background.
    private int WarmUps => options.IsSmokeTest ? 0 : 4;

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        await using var ours = await EventCluster.CreateAsync(cancellationToken);
        await ours.AddSiloAsync(options.Installed ?? ".");
        await using var baseline = options.Baseline is null
            ? null
            : await EventCluster.CreateAsync(cancellationToken);
        if (baseline is not null)
            await baseline.AddSiloAsync(options.Baseline!);

        var bench = new EventsBench(options, ours, baseline, cancellationToken);
        EventLoad[] loads =
        [
            EventLoad.Singles,
            EventLoad.Lone,
            EventLoad.Batches,
            EventLoad.Learning,
        ];
        List<BenchRow> rows = [];
        foreach (var load in loads.Where(load => IsChosen(load.Name)))
            rows.AddRange(await bench.CompareAsync(load));
        if (IsChosen("flushes"))
            rows.Add(await bench.SlowFlushesAsync());
        return new BenchReport(BenchReport.DescribeMachine(), rows);

        bool IsChosen(string part) => options.Only?.Split(',').Contains(part) is not false;
    }

    private async Task<List<BenchRow>> CompareAsync(EventLoad load)
    {
        await ours.PrepareAsync(load);
        if (baseline is not null)
            await baseline.PrepareAsync(load);
        var hasPeer = load == EventLoad.Batches || load == EventLoad.Singles;
        await using var jetStream =
            hasPeer && Programs.IsInstalled(JetStreamPeer.Program)
                ? await JetStreamPeer.StartAsync(cancellationToken)
                : null;

        var requests = options.Scaled(load.Requests);
        List<EventCost> now = [];
        List<EventCost> before = [];
        List<EventCost> peer = [];
        for (var round = -WarmUps; round < options.Rounds; round++)
        {
            now.Add(await ours.MeasureAsync(load, requests));
            if (baseline is not null)
                before.Add(await baseline.MeasureAsync(load, Math.Max(1, requests / load.Goal)));
            if (jetStream is not null && round >= 0)
                peer.Add(
                    await jetStream.MeasureAsync(load, Math.Max(1, requests / 2), cancellationToken)
                );
        }

        // A lone caller cares for the wait, not for the cost.
        var isLone = load == EventLoad.Lone;
        Func<EventCost, double> rate = cost => isLone ? cost.PerSecond : cost.PerCpuSecond;
        List<BenchRow> rows =
        [
            BenchRow.Against(
                $"{load.Title}, beside the baseline",
                isLone ? "events/s" : PerCpuSecond,
                Counted(now, rate),
                Counted(before, rate),
                largerIsBetter: true,
                baseline is null ? NoBaseline : "",
                load.Goal
            ),
            BenchRow.Measured(
                $"{load.Title}, in the database",
                "CPU µs/event",
                BenchRow.Median(Counted(now, cost => 1e6 * cost.DatabaseSeconds / cost.Events))
            ),
        ];
        if (hasPeer)
            rows.Add(
                jetStream is null
                    ? BenchRow.Skipped(
                        $"{load.Title}, JetStream",
                        $"install {JetStreamPeer.Program}"
                    )
                    : BenchRow.Against(
                        $"{load.Title}, beside {jetStream.Title}",
                        PerCpuSecond,
                        Counted(now, rate),
                        Counted(peer, rate),
                        largerIsBetter: true,
                        limit: load == EventLoad.Batches ? 1 : 1.0 / 3
                    )
            );
        return rows;
    }

    private async Task<BenchRow> SlowFlushesAsync()
    {
        var load = EventLoad.Singles;
        await ours.AddSiloAsync(options.Installed ?? ".");
        await ours.AddSiloAsync(options.Installed ?? ".");
        await ours.PrepareAsync(load);

        List<EventCost> rounds = [];
        await ConfigureAsync("SET commit_siblings = 0", "SET commit_delay = 10000");
        for (var round = -WarmUps; round < options.Rounds; round++)
            rounds.Add(await ours.MeasureAsync(load, options.Scaled(3_000)));
        await ConfigureAsync("RESET commit_siblings", "RESET commit_delay");

        return BenchRow.AtLeast(
            $"{load.Title}, one topic, three silos, flushes of 10 ms",
            "events/s",
            BenchRow.Median(Counted(rounds, cost => cost.PerSecond)),
            1_000
        );
    }

    private async Task ConfigureAsync(params string[] changes)
    {
        foreach (var change in changes)
            await ours.Database.QueryAsync($"ALTER SYSTEM {change}", cancellationToken);
        await ours.Database.QueryAsync("SELECT pg_reload_conf()", cancellationToken);
    }

    private double[] Counted(List<EventCost> rounds, Func<EventCost, double> value) =>
        [.. rounds.TakeLast(options.Rounds).Select(value)];
}
