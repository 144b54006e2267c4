using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Feedback;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>Compares two versions on all metrics available for both.</summary>
public static class VersionComparisons
{
    /// <summary>Compares error rate, latency and outcome, each only if both versions have at least two observations.</summary>
    public static IReadOnlyList<MetricComparison> Compare(
        ArmTally baseline,
        ArmTally candidate,
        OutcomeTally baselineOutcomes,
        OutcomeTally candidateOutcomes,
        OutcomeKind kind,
        double confidence
    )
    {
        List<MetricComparison> metrics = [];
        Add(
            SampleSummary.OfSums(baseline.Requests, baseline.Errors, baseline.Errors),
            SampleSummary.OfSums(candidate.Requests, candidate.Errors, candidate.Errors),
            (a, b) => SignificanceTests.Proportions("error_rate", a, b, confidence)
        );
        Add(
            SampleSummary.OfSums(
                baseline.Requests - baseline.Errors - baseline.Cached,
                baseline.Seconds,
                baseline.SquaredSeconds
            ),
            SampleSummary.OfSums(
                candidate.Requests - candidate.Errors - candidate.Cached,
                candidate.Seconds,
                candidate.SquaredSeconds
            ),
            (a, b) => SignificanceTests.Means("latency_seconds", a, b, confidence)
        );
        Add(SampleSummary.Of(baselineOutcomes), SampleSummary.Of(candidateOutcomes), (a, b) =>
            kind == OutcomeKind.Binary
                ? SignificanceTests.Proportions("outcome", a, b, confidence)
                : SignificanceTests.Means("outcome", a, b, confidence)
        );
        return metrics;

        void Add(
            SampleSummary a,
            SampleSummary b,
            Func<SampleSummary, SampleSummary, MetricComparison> test
        )
        {
            if (a.Count >= 2 && b.Count >= 2)
                metrics.Add(test(a, b));
        }
    }

    /// <summary>Compares quality on ground truth; empty unless both versions have the same metric on at least two independent units.</summary>
    public static IReadOnlyList<MetricComparison> CompareQuality(
        ArmQuality? baseline,
        ArmQuality? candidate,
        double confidence
    ) =>
        baseline is { Metric.Name: var name, Units.Count: >= 2 }
        && candidate is { Units.Count: >= 2 }
        && candidate.Metric?.Name == name
            ?
            [
                SignificanceTests.Means(name, baseline.Units, candidate.Units, confidence) with
                {
                    LowerIsBetter = baseline.IsLowerBetter,
                },
            ]
            : [];
}
