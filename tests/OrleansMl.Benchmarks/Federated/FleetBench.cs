using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Benchmarks.Reports;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Tests.Fleets;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>
/// Runs each selection mode against a <see cref="VirtualFleet"/> whose devices are in PostgreSQL. The part <c>rounds</c> checks that the
/// rounds finish with a million devices, and <c>load</c> measures what ten million cost.
/// </summary>
internal static class FleetBench
{
    private const int Cohort = 1_000;
    private const int Rounds = 200;

    /// <summary>By then, every device that was waiting for a job has been paced.</summary>
    private const int SettledMinute = 2;

    public static Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    ) =>
        ReportsBench.RunPartsAsync(
            new SortedDictionary<string, ReportsPart>(StringComparer.Ordinal)
            {
                ["load"] = (_, _, _) =>
                    MeasureAsync(10_000_000, Rounds / 10, DescribeLoad, options, cancellationToken),
                ["rounds"] = (_, _, _) =>
                    MeasureAsync(1_000_000, Rounds, DescribeRounds, options, cancellationToken),
            },
            options,
            cancellationToken
        );

    private static async Task<IReadOnlyList<BenchRow>> MeasureAsync(
        int devices,
        int rounds,
        Func<FleetRun, IEnumerable<BenchRow>> describe,
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        (devices, rounds) = (options.Scaled(devices, 2_000), options.Scaled(rounds, 2));
        await using var database = await BenchDatabase.StartCountingAsync(cancellationToken);
        await RegisterAsync(database, devices, cancellationToken);

        List<BenchRow> rows = [];
        foreach (var mode in FleetJobs.Modes)
        {
            var clock = new VirtualClock();
            var settings = FleetJobs.Of(mode, devices, options.Scaled(Cohort, 10), Rounds);
            var job = new VirtualJob(
                settings,
                database.Services.GetRequiredService<IDeviceRegistry>(),
                clock
            );
            var fleet = new VirtualFleet(devices, clock);

            var (statements, processor) = (
                await CountStatementsAsync(database, cancellationToken),
                database.ServerProcessorTime
            );
            await fleet.RunAsync(job, rounds, cancellationToken);
            processor = database.ServerProcessorTime - processor;
            statements = await CountStatementsAsync(database, cancellationToken) - statements;
            rows.AddRange(
                describe(
                    new(
                        $"{mode}, {devices:N0} devices",
                        job,
                        fleet,
                        clock.Seconds,
                        statements,
                        processor
                    )
                )
            );
        }
        return rows;
    }

    private static IEnumerable<BenchRow> DescribeRounds(FleetRun run)
    {
        var rounds = run.Job.Rounds;
        var done = rounds
            .Where(round => round.Phase is RoundPhase.Done)
            .Select(round => round.Accepted)
            .ToList();
        yield return BenchRow.AtLeast(
            $"{run.Name}: finished of {rounds.Count} rounds",
            "%",
            100.0 * done.Count / rounds.Count,
            95
        ) with
        {
            Note =
                $"{done.DefaultIfEmpty().Min():N0} to {done.DefaultIfEmpty().Max():N0} updates each, {run.Seconds / rounds.Count:N0} s per round, ε {run.Job.Epsilon:0.##}",
        };
        yield return BenchRow.AtMost(
            $"{run.Name}: check-ins",
            "per update",
            (double)run.Fleet.CheckIns / done.Sum(),
            20
        );
    }

    /// <remarks>The registry caches its count of all devices for a real minute, so these rounds share what real ones each repeat.</remarks>
    private static IEnumerable<BenchRow> DescribeLoad(FleetRun run)
    {
        var (rounds, minutes) = (run.Job.Rounds.Count, run.Fleet.CheckInsByMinute);
        yield return BenchRow.Measured(
            $"{run.Name}: check-ins at the start",
            "1/s",
            minutes.Max() / 60.0
        );
        yield return BenchRow.Measured(
            $"{run.Name}: check-ins in the busiest later minute",
            "1/s",
            minutes.Skip(SettledMinute).DefaultIfEmpty().Max() / 60.0
        );
        yield return BenchRow.Measured(
            $"{run.Name}: accepted updates",
            "1/s",
            run.Job.Rounds.Sum(round => round.Accepted) / run.Seconds
        );
        yield return BenchRow.Measured(
            $"{run.Name}: statements to open a round",
            "count",
            (double)run.Statements / rounds
        );
        yield return BenchRow.Measured(
            $"{run.Name}: database CPU to open a round",
            "ms",
            run.Processor.TotalMilliseconds / rounds
        );
    }

    /// <summary>Inserts the rows directly, because registering ten million devices through the registry takes minutes.</summary>
    private static async Task RegisterAsync(
        BenchDatabase database,
        int devices,
        CancellationToken cancellationToken
    )
    {
        const int Batch = 500_000;
        for (var first = 1; first <= devices; first += Batch)
            await database.QueryAsync(
                "INSERT INTO oml_federated_device (number, privacy_rho, reputation, seen_day, last_round_day, rounds, label_set, status, refusals, secret_hash)"
                    + " SELECT n, 0, 1, 0, 0, 0, 1, 0, 0, int8send(n::bigint) || int8send(n::bigint) FROM generate_series(@first, @last) n",
                cancellationToken,
                ("first", first),
                ("last", Math.Min(devices, first + Batch - 1))
            );
        await database.QueryAsync("VACUUM ANALYZE oml_federated_device", cancellationToken);
    }

    private static async Task<long> CountStatementsAsync(
        BenchDatabase database,
        CancellationToken cancellationToken
    ) =>
        Convert.ToInt64(
            (
                await database.QueryAsync(
                    "SELECT coalesce(sum(calls), 0) FROM pg_stat_statements WHERE query LIKE 'SELECT % FROM oml_federated_device%'",
                    cancellationToken
                )
            )[0],
            CultureInfo.InvariantCulture
        );

    private sealed record FleetRun(
        string Name,
        VirtualJob Job,
        VirtualFleet Fleet,
        double Seconds,
        long Statements,
        TimeSpan Processor
    );
}
