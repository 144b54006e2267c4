using OrleansMl.Core.Numerics;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Delays;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Retraining.Core.Decisions;

/// <summary>
/// Finds periods in which reports were lost, so that a prediction's silence is no evidence for the default outcome.
/// <para>
/// The served predictions say how many reports should have arrived by now. The evidence of each moment is the Poisson log-likelihood
/// ratio of half that rate against the full one, and the runs with the most evidence are suspect. A real drop looks the same, so a run
/// counts only if the reports that matched no prediction have risen enough since its start to make up half of what is missing.
/// </para>
/// <para>
/// A young prediction counts by the fraction of the earlier reports that had arrived at its age. <see cref="OutcomeDelays"/> cannot say
/// that, because it is estimated after this check: it would take lost reports for late ones.
/// </para>
/// </summary>
/// <param name="defaultBefore">Earlier predictions have waited for the whole waiting time.</param>
/// <param name="unknown">The reports without a prediction over time, ending with the present.</param>
internal sealed class SilenceCheck(
    bool isClassifier,
    GroundTruth defaultOutcome,
    DateTimeOffset defaultBefore,
    IReadOnlyList<UnknownCount> unknown
)
{
    private const double LostFraction = 0.5;
    private const double MinEvidence = 6;
    private const int MaxRuns = 16;
    private const int MinRates = 5;
    private const int MinDelays = 20;

    /// <param name="cases">Oldest first.</param>
    public List<PredictionRange> FindLostPeriods(IReadOnlyList<OutcomeCase> cases)
    {
        List<PredictionRange> periods = [];
        if (unknown[^1].Reports == unknown[0].Reports || cases.Count == 0)
            return periods;

        var unit = FindUnit(cases);
        var delays = ListDelays(cases);
        var moments = cases
            .GroupBy(each => each.PredictedAt)
            .Select(same =>
                (
                    At: same.Key,
                    Expected: FindArrivedFraction(same.Key, delays)
                        * same.Sum(each => Expect(each.Served!))
                        / unit,
                    Reported: same.Count(each => SizeOf(each) > 0)
                )
            )
            .ToArray();
        var evidence = Array.ConvertAll(moments, moment =>
            (LostFraction * moment.Expected) + (moment.Reported * Math.Log(1 - LostFraction))
        );
        for (var run = 0; run < MaxRuns; run++)
        {
            var (start, end, sum) = RowRuns.FindLargest(evidence);
            if (sum < MinEvidence)
                break;

            // The cases may be a sample, so a period reaches to its neighbors.
            var missing = moments[start..end].Sum(moment => moment.Expected - moment.Reported);
            if (CountUnusualSince(moments[start].At) >= missing / 2)
                periods.Add(
                    new(
                        start == 0
                            ? DateTimeOffset.MinValue
                            : moments[start - 1].At.AddMilliseconds(1),
                        end == moments.Length ? DateTimeOffset.MaxValue : moments[end].At
                    )
                );
            Array.Fill(evidence, double.NegativeInfinity, start, end - start);
        }

        return periods;
    }

    // Some applications always report cases that were never predicted. The median rate is not that of an earlier incident.
    private double CountUnusualSince(DateTimeOffset time)
    {
        var start = unknown.LastOrDefault(count => count.At <= time, unknown[0]);
        double[] rates =
        [
            .. unknown
                .Zip(unknown.Skip(1))
                .Where(pair => pair.First.At < pair.Second.At && pair.Second.At <= start.At)
                .Select(pair =>
                    (pair.Second.Reports - pair.First.Reports)
                    / (pair.Second.At - pair.First.At).TotalSeconds
                ),
        ];
        var usual = rates.Length < MinRates ? 0 : OrderStatistics.Median(rates);
        return unknown[^1].Reports
            - start.Reports
            - (usual * (unknown[^1].At - start.At).TotalSeconds);
    }

    /// <summary>Returns the size of one report. Without any, the unmatched ones are taken for all that were expected.</summary>
    private double FindUnit(IReadOnlyList<OutcomeCase> cases)
    {
        if (isClassifier)
            return 1;

        var unit = cases.Select(SizeOf).Where(size => size > 0).ToList() is [_, ..] sizes
            ? sizes.Average()
            : cases.Sum(each => Expect(each.Served!)) / (unknown[^1].Reports - unknown[0].Reports);
        return unit > 0 ? unit : 1;
    }

    /// <summary>Returns the delays of the reports whose waiting time has ended, in ascending order.</summary>
    private TimeSpan[] ListDelays(IReadOnlyList<OutcomeCase> cases) =>
        [
            .. cases
                .Where(each => each.PredictedAt < defaultBefore && SizeOf(each) > 0)
                .Select(each => each.KnownAt - each.PredictedAt)
                .OfType<TimeSpan>()
                .Order(),
        ];

    // Without enough earlier reports, they are taken to arrive evenly during the waiting time.
    private double FindArrivedFraction(DateTimeOffset predictedAt, TimeSpan[] delays)
    {
        if (predictedAt < defaultBefore)
            return 1;

        var now = unknown[^1].At;
        if (delays.Length < MinDelays)
            return Math.Max(0, (now - predictedAt) / (now - defaultBefore));

        var place = Array.BinarySearch(delays, now - predictedAt);
        return (double)(place < 0 ? ~place : place) / delays.Length;
    }

    private double Expect(PredictedValue served) =>
        isClassifier
            ? 1
                - (
                    served.Probabilities?.GetValueOrDefault(
                        served.MatchClass(defaultOutcome.AsText()!),
                        served.Rest
                    )
                    ?? 1
                )
            : SizeOf(new(null, served.Number), served);

    private double SizeOf(OutcomeCase each) =>
        each.Label is { } label ? SizeOf(label, each.Served!) : 0;

    /// <summary>Returns how far an outcome is from the default: 1 for another class.</summary>
    private double SizeOf(GroundTruth label, PredictedValue served) =>
        !isClassifier ? Math.Abs((label.AsNumber() - defaultOutcome.AsNumber()) ?? 0)
        : served.MatchClass(label.AsText()!) == served.MatchClass(defaultOutcome.AsText()!) ? 0
        : 1;
}
