using OrleansMl.Console.Charts;
using OrleansMl.Console.Layout;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Console.Federated;

/// <summary>Rounds as curves.</summary>
internal static class JobStatistics
{
    /// <summary>Whether a job that ended may go on.</summary>
    public static bool MayResume(FederatedJobSnapshot job) =>
        job.Phase is FederatedJobPhase.Failed or FederatedJobPhase.Cancelled;

    /// <summary>The text after "round N". Failed rounds have a number, but do not count towards <c>stop.rounds</c>.</summary>
    public static string RoundSuffix(int round, int? succeeded, int rounds) =>
        succeeded is { } count && round > Math.Min(count + 1, rounds)
            ? $"({DisplayFormat.Count(count)} of {DisplayFormat.Count(rounds)} succeeded)"
            : $"of {DisplayFormat.Count(rounds)}";

    /// <summary>Devices that got a round's task and never sent an update.</summary>
    public static int Silent(RoundRecord round) =>
        round.Steps.TryGetValue(RoundSteps.Sent, out var sent)
            ? round.Selected - sent
            // Of an older release: an update may have been refused more than once.
            : Math.Max(0, round.Selected - round.Accepted - Refused(round));

    /// <summary>The devices at each step of a round, in order, and how many were lost since the one before; null where that says nothing.</summary>
    public static IEnumerable<(string Step, int Devices, int? Lost)> Steps(
        IReadOnlyDictionary<string, int> steps
    )
    {
        int? before = null;
        foreach (var step in RoundSteps.InOrder)
        {
            if (!steps.TryGetValue(step, out var devices))
                continue;
            // The unmasking ends as soon as enough helped: the others are not lost.
            yield return (step, devices, step == RoundSteps.Unmask ? null : before - devices);
            before = devices;
        }
    }

    /// <summary>How many devices never sent an update, and after which steps they were lost.</summary>
    public static string DroppedOut(RoundRecord round)
    {
        var silent = DisplayFormat.Count(Silent(round));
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

    /// <summary>A step in words.</summary>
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

    /// <summary>Updates that a round refused, for whatever reason.</summary>
    public static int Refused(RoundRecord round) => round.Refused.Values.Sum();

    /// <summary>The versions that a round registered: one, or one of each of the job's models.</summary>
    public static IEnumerable<ModelVersionId> Versions(RoundRecord round) =>
        round.Versions.Count > 0 ? round.Versions
        : round.Version is { } version ? [version]
        : [];

    /// <summary>A round's scores: on the central dataset, and what devices told.</summary>
    public static IEnumerable<MetricPoint> Scores(RoundRecord round)
    {
        if (round.Result is not { } result)
            yield break;
        foreach (var scored in result.Evaluations)
            yield return Point(scored.Split, scored.Metrics);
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

    /// <summary>What became of the devices that got each round's task.</summary>
    public static IReadOnlyList<ChartSeries> Devices(IReadOnlyList<RoundRecord> rounds)
    {
        return
        [
            Curve("accepted", round => round.Accepted),
            Curve("rejected", Refused),
            Curve("silent", Silent),
        ];

        ChartSeries Curve(string name, Func<RoundRecord, int> count) =>
            new(name, [.. rounds.Select(round => new ChartPoint(round.Round, count(round)))]);
    }
}
