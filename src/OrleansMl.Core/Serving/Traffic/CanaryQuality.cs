using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>Compares the quality of a canary's two versions, by reported values or by ground truth.</summary>
internal sealed record CanaryQuality(
    string Metric,
    bool IsLowerBetter,
    double Stable,
    long StableOutcomes,
    double Candidate,
    long CandidateOutcomes
)
{
    // Stricter than the usual 1.96, because the drop is tested after every report.
    private static readonly double EarlyConfidence = LossComparison.ConfidenceOf(2.5);

    /// <summary>The standard error of the difference. Reported values are taken at face value, so theirs is 0.</summary>
    private double Noise { get; init; }

    /// <summary>Whether the new version is worse clearly enough to end a step early.</summary>
    public bool IsSignificant => Comparison.IsWorse(EarlyConfidence);

    private LossComparison Comparison =>
        new(IsLowerBetter ? Stable - Candidate : Candidate - Stable, Noise, Outcomes);

    /// <summary>The outcomes of the version that has fewer.</summary>
    public long Outcomes => Math.Min(StableOutcomes, CandidateOutcomes);

    /// <summary>Returns the possible comparisons. Values come first, because a caller who sends them has defined quality.</summary>
    public static IEnumerable<CanaryQuality> Of(CanaryPolicy policy, CanaryEvidence evidence)
    {
        if (
            policy.QualityMetric is null
            && evidence
                is {
                    StableOutcomes: { Count: > 0 } oldValues,
                    CandidateOutcomes: { Count: > 0 } newValues
                }
        )
            yield return new(
                "mean outcome",
                IsLowerBetter: false,
                oldValues.Sum / oldValues.Count,
                oldValues.Count,
                newValues.Sum / newValues.Count,
                newValues.Count
            );

        if (
            evidence
                is {
                    StableQuality: { Metric: not null } stable,
                    CandidateQuality: { Metric: not null } candidate
                }
            && stable.Metric.Name == candidate.Metric.Name
        )
            yield return new(
                stable.Metric.Name,
                stable.IsLowerBetter,
                stable.Metric.Value,
                stable.Outcomes,
                candidate.Metric.Value,
                candidate.Outcomes
            )
            {
                Noise = Math.Sqrt(VarianceOfMean(stable.Units) + VarianceOfMean(candidate.Units)),
            };
    }

    /// <summary>Says why <see cref="Of"/> has no comparison.</summary>
    public static string ExplainNone(CanaryPolicy policy, CanaryEvidence evidence)
    {
        var stable = Count(evidence.StableOutcomes, evidence.StableQuality);
        var candidate = Count(evidence.CandidateOutcomes, evidence.CandidateQuality);
        return (stable, candidate) switch
        {
            (0, 0) => "no outcomes were reported",
            (0, _) => "the old version has no outcomes",
            (_, 0) => "the new version has no outcomes",
            _ =>
                $"the {stable} and {candidate} outcomes of the two versions do not define the metric for both",
        };

        long Count(OutcomeTally values, ArmQuality? quality) =>
            Math.Max(policy.QualityMetric is null ? values.Count : 0, quality?.Outcomes ?? 0);
    }

    public string Describe(string relation) =>
        $"{Metric} {Candidate:0.####} ({CandidateOutcomes} outcomes) {relation} the old version's {Stable:0.####} ({StableOutcomes} outcomes)";

    /// <summary>Returns the reason for a rollback, or null if the drop is within the limit.</summary>
    public string? FindBreach(double? limit) =>
        limit is { } tolerance && Comparison.IsWorse(LossComparison.FaceValue, tolerance)
            ? Describe($"is more than {limit} {(IsLowerBetter ? "above" : "below")}")
            : null;

    private static double VarianceOfMean(SampleSummary units) =>
        units.Count < 2 ? double.PositiveInfinity : units.Variance / units.Count;
}
