using OrleansMl.Console.Charts;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Models;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Console.Federated;

/// <summary>Derives statistics and chart series from a job's rounds.</summary>
internal static class JobStatistics
{
    /// <summary>Checks whether an ended job can be resumed.</summary>
    public static bool MayResume(FederatedJobSnapshot job) =>
        job.Phase is FederatedJobPhase.Failed or FederatedJobPhase.Cancelled;

    /// <summary>The text after "round N". Failed rounds and measurements have a number, but do not count towards <c>stop.rounds</c>.</summary>
    public static string RoundSuffix(int round, int? succeeded, int rounds) =>
        rounds == 0 ? ""
        : succeeded is { } count && round > Math.Min(count + 1, rounds)
            ? $"({DisplayFormat.Count(count)} of {DisplayFormat.Count(rounds)} training rounds done)"
        : $"of {DisplayFormat.Count(rounds)}";

    /// <summary>Counts devices that received a round's task but never sent an update.</summary>
    public static int CountUnresponsive(RoundRecord round) =>
        round.Steps.TryGetValue(RoundSteps.Sent, out var sent)
            ? round.Selected - sent
            // Without the steps this is an estimate, because an update may have been rejected more than once.
            : Math.Max(0, round.Selected - round.Accepted - Rejected(round));

    /// <summary>Returns each step's device count and the dropouts since the previous step (null where not meaningful), in order.</summary>
    public static IEnumerable<(string Step, int Devices, int? Lost)> Steps(
        IReadOnlyDictionary<string, int> steps
    )
    {
        int? before = null;
        foreach (var step in RoundSteps.InOrder)
        {
            if (!steps.TryGetValue(step, out var devices))
                continue;
            // Unmasking ends once enough devices respond, so the rest are not dropouts.
            yield return (step, devices, step == RoundSteps.Unmask ? null : before - devices);
            before = devices;
        }
    }

    /// <summary>Formats how many devices never sent an update and after which steps they dropped out.</summary>
    public static string DroppedOut(RoundRecord round)
    {
        var silent = DisplayFormat.Count(CountUnresponsive(round));
        string[] lost =
        [
            .. Steps(round.Steps)
                .Where(step => step is { Lost: > 0, Step: not RoundSteps.Update })
                .Select(step =>
                    $"{DisplayFormat.Count(step.Lost!.Value)} before {Name(step.Step)}"
                ),
        ];
        return lost.Length == 0 ? silent : $"{silent}: {string.Join(", ", lost)}";

        static string Name(string step) => step == RoundSteps.Sent ? "sending" : step;
    }

    public static string Describe(string step) =>
        step switch
        {
            RoundSteps.Task => "received the task",
            RoundSteps.Weights => "requested the weights",
            RoundSteps.Keys => "sent keys",
            RoundSteps.Shares => "sent secret shares",
            RoundSteps.Sent => "sent an update",
            RoundSteps.Update => "update accepted",
            RoundSteps.Consistency => "signed the list of remaining devices",
            RoundSteps.Unmask => "helped to unmask the sum",
            _ => step,
        };

    /// <summary>Counts a round's rejected updates across all reasons.</summary>
    public static int Rejected(RoundRecord round) => round.Refused.Values.Sum();

    /// <summary>Returns the versions that a round registered, one per model of the job.</summary>
    public static IEnumerable<ModelVersionId> Versions(RoundRecord round) =>
        round.Versions.Count > 0 ? round.Versions
        : round.Version is { } version ? [version]
        : [];

    /// <summary>Returns a round's metrics beside those of a constant and of the compared version, and as reported by devices.</summary>
    public static IEnumerable<MetricPoint> Scores(RoundRecord round)
    {
        if (round.Result is not { } result)
            yield break;
        foreach (var scored in result.Evaluations)
            yield return Point(scored.Split, scored.Metrics);
        if (result.Evaluations is [var own, ..])
        {
            if (own.Baseline.Count > 0)
                yield return Point("constant", own.Baseline);
            if (result.Compared is { } compared)
                yield return Point(
                    result.Comparison is { IsChampion: true } ? "champion" : "compared version",
                    compared
                        .Metrics.Where(metric => own.Metrics.ContainsKey(metric.Key))
                        .ToDictionary()
                );
        }
        if (result.DeviceMetrics.Count > 0)
            yield return Point("devices", result.DeviceMetrics);

        MetricPoint Point(string series, IReadOnlyDictionary<string, double> values) =>
            new()
            {
                Step = round.Round,
                Epoch = 0,
                ElapsedSeconds = 0,
                Series = series,
                Values = values,
            };
    }

    /// <summary>Returns the main score of the latest evaluated round: on the central dataset, or else as the devices report it.</summary>
    public static (int Round, MainScore Score)? FindLatestScore(IReadOnlyList<RoundRecord> rounds)
    {
        return Find(result => MainScore.Of(result.Evaluations, MetricNames.Accuracy))
            ?? Find(result => OfDevices(result.DeviceMetrics));

        (int, MainScore)? Find(Func<CombinedRound, MainScore?> scoreOf)
        {
            foreach (var round in rounds.Reverse())
            {
                if (round.Result is { } result && scoreOf(result) is { } score)
                    return (round.Round, score);
            }

            return null;
        }

        static MainScore? OfDevices(IReadOnlyDictionary<string, double> metrics) =>
            metrics.Keys.MinBy(MetricCatalog.RankOf) is { } metric
                ? new(
                    metric,
                    new()
                    {
                        Split = "devices'",
                        Examples = 0,
                        Metrics = metrics,
                    }
                )
                : null;
    }

    /// <summary>Builds per-round series of the selected devices' outcomes.</summary>
    public static IReadOnlyList<ChartSeries> Devices(IReadOnlyList<RoundRecord> rounds)
    {
        return
        [
            Curve("accepted", round => round.Accepted),
            Curve("rejected", Rejected),
            Curve("silent", CountUnresponsive),
        ];

        ChartSeries Curve(string name, Func<RoundRecord, int> count) =>
            new(name, [.. rounds.Select(round => new ChartPoint(round.Round, count(round)))]);
    }
}
