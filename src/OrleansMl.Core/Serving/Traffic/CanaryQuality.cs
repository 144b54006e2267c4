using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Feedback;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>
/// Compares the quality of a canary's two versions, by reported values or by ground truth. Within a step, they get random requests of the same
/// period. So the comparison is stratified by step, and neither the time of day nor the steps' shares can distort it.
/// </summary>
internal sealed class CanaryQuality
{
    /// <summary>The multiple of the allowed drop that is not to pass.</summary>
    public const double SevereFactor = 3;

    private const string MeanOutcome = "mean outcome";

    // The other drops that the test looks for, in standard deviations of an outcome.
    private static readonly double[] EffectSizes = [0.03, 0.1, 0.3, 1];

    // These metrics have no standard error, so they are taken at face value.
    private static readonly string[] Unestimated = ["pr_auc", "r2", "calibration_error"];

    private readonly Arm _stable;
    private readonly Arm _candidate;
    private readonly LossComparison _comparison;
    private readonly double _deviation;

    private CanaryQuality(List<(Arm Stable, Arm Candidate)> steps)
    {
        var usable = steps.FindAll(step =>
            Math.Min(step.Stable.Units.Count, step.Candidate.Units.Count) > 1
        );
        var weighted = (usable.Count > 0 ? usable : steps).ConvertAll(step =>
            (
                step.Stable,
                step.Candidate,
                Weight: 1 / ((1.0 / step.Stable.Outcomes) + (1.0 / step.Candidate.Outcomes))
            )
        );
        var total = weighted.Sum(step => step.Weight);
        _stable = steps[0].Stable with
        {
            Value = weighted.Sum(step => step.Weight * step.Stable.Value) / total,
            Outcomes = steps.Sum(step => step.Stable.Outcomes),
        };
        _candidate = steps[0].Candidate with
        {
            Value = weighted.Sum(step => step.Weight * step.Candidate.Value) / total,
            Outcomes = steps.Sum(step => step.Candidate.Outcomes),
        };

        var variance =
            usable.Count == 0
                ? double.PositiveInfinity
                : weighted.Sum(step =>
                    Math.Pow(step.Weight / total, 2)
                    * VarianceOf(step.Stable.Units, step.Candidate.Units)
                );
        _deviation =
            usable.Count == 0
                ? 0
                : Math.Sqrt(
                    usable.Average(step => step.Stable.Units.Merge(step.Candidate.Units).Variance)
                );
        _comparison = new(_stable.Loss - _candidate.Loss, Math.Sqrt(variance), Outcomes);
    }

    /// <summary>The outcomes of the version that has fewer.</summary>
    public long Outcomes => Math.Min(_stable.Outcomes, _candidate.Outcomes);

    private bool HasNoise => !Unestimated.Contains(_stable.Metric);

    /// <summary>Returns the possible comparisons. Values come first, because a caller who sends them has defined quality.</summary>
    public static IEnumerable<CanaryQuality> Of(CanaryPolicy policy, CanaryEvidence evidence) =>
        ArmsOf(policy, evidence)
            .Select(arms =>
                arms.Where(arm => !arm.IsCandidate)
                    .Join(arms.Where(arm => arm.IsCandidate), Key, Key, (stable, candidate) =>
                        (stable, candidate)
                    )
                    .ToList()
            )
            .Where(steps => steps.Count > 0)
            .Select(steps => new CanaryQuality([
                .. steps.Where(step => step.stable.Metric == steps[0].stable.Metric),
            ]));

    /// <summary>
    /// Returns the reason to undo a promotion, or null. The old version no longer serves, so a later period may just be harder. The new one must
    /// therefore be worse than the old one's worst step, by half a standard deviation more than is allowed.
    /// </summary>
    public static string? FindCollapse(
        CanaryPolicy policy,
        CanaryEvidence evidence,
        double tolerance
    )
    {
        foreach (var arms in ArmsOf(policy, evidence))
        {
            if (
                arms.Find(arm => arm.IsCandidate && arm.Step == policy.Steps.Count) is not { } now
                || now.Outcomes < policy.MinFeedback
                || arms.Where(arm =>
                        !arm.IsCandidate && arm.Metric == now.Metric && arm.Units.Count > 1
                    )
                    .MaxBy(arm => arm.Loss)
                    is not { } worst
            )
                continue;

            var quality = new CanaryQuality([(worst, now)]);
            return quality.IsWorseAtAnyLook(tolerance + (Math.Sqrt(worst.Units.Variance) / 2))
                ? quality.DescribeBreach(tolerance)
                : null;
        }
        return null;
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
            _ when evidence
                    is { StableQuality.Metric: not null, CandidateQuality.Metric: not null }
                        or { StableQuality: null } => "no step has outcomes of both versions",
            _ =>
                $"the {stable} and {candidate} outcomes of the two versions do not define the metric for both",
        };

        long Count(OutcomeTally values, ArmQuality? quality) =>
            Math.Max(policy.QualityMetric is null ? values.Count : 0, quality?.Outcomes ?? 0);
    }

    public string Describe(string relation) =>
        $"{_stable.Metric} {_candidate.Value:0.####} ({_candidate.Outcomes} outcomes) {relation} the old version's {_stable.Value:0.####} ({_stable.Outcomes} outcomes)";

    public string DescribeBreach(double tolerance) =>
        Describe($"is more than {tolerance} {(_stable.IsLowerBetter ? "above" : "below")}");

    /// <summary>Checks for a drop beyond the tolerance. An equal version fails with a probability of 2.5% over all calls.</summary>
    public bool IsWorseAtAnyLook(double tolerance)
    {
        var others = EffectSizes.Select(size => size * _deviation);
        var severe = Enumerable.Repeat(
            SevereFactor * tolerance,
            tolerance > 0 ? EffectSizes.Length : 0
        );
        return _comparison.IsWorseAtAnyLook(
            LossComparison.Significant,
            tolerance,
            others.Concat(severe)
        );
    }

    /// <summary>Checks for a drop once, when no more outcomes are awaited.</summary>
    /// <param name="looks">The number of steps that can end with this check. They share its error rate.</param>
    public bool IsWorseAtLastLook(double tolerance, int looks) =>
        _comparison.IsWorse(
            HasNoise ? 1 - ((1 - LossComparison.Significant) / looks) : LossComparison.FaceValue,
            tolerance
        );

    /// <summary>Checks whether the new version is better, or within the tolerance with a severe drop ruled out, at 97.5% confidence.</summary>
    public bool IsCleared(double tolerance) =>
        IsBetterAtAnyLook()
        || (
            -_comparison.Gain <= tolerance
            && _comparison.RulesOut(SevereFactor * tolerance, LossComparison.Significant)
        );

    /// <summary>Checks whether more outcomes can clear the version.</summary>
    public bool CanBeCleared(double tolerance) => HasNoise && tolerance > 0;

    // Ruling out a drop that is tiny beside the noise takes long, however large the gain is.
    private bool IsBetterAtAnyLook() =>
        (_comparison with { Gain = -_comparison.Gain }).IsWorseAtAnyLook(
            LossComparison.Significant,
            tolerance: 0,
            EffectSizes.Select(size => size * _deviation)
        );

    private static (int, string) Key(Arm arm) => (arm.Step, arm.Metric);

    // The larger of the pooled and of Welch's variance: the first is right for equal versions, and the second if the smaller one has an outlier.
    private static double VarianceOf(SampleSummary stable, SampleSummary candidate) =>
        Math.Max(
            stable.Merge(candidate).Variance * ((1.0 / stable.Count) + (1.0 / candidate.Count)),
            (stable.Variance / stable.Count) + (candidate.Variance / candidate.Count)
        );

    /// <summary>Lists the arms of reported values, and then those of ground truth.</summary>
    private static IEnumerable<List<Arm>> ArmsOf(CanaryPolicy policy, CanaryEvidence evidence)
    {
        StepEvidence[] pooled =
        [
            new(0, false, SampleSummary.Of(evidence.StableOutcomes), null),
            new(0, true, SampleSummary.Of(evidence.CandidateOutcomes), null),
            new(0, false, default, evidence.StableQuality),
            new(0, true, default, evidence.CandidateQuality),
        ];
        if (policy.QualityMetric is null)
            yield return Choose(step => step.Values.Count > 0)
                .ConvertAll(step => new Arm(
                    step.Step,
                    step.IsCandidate,
                    MeanOutcome,
                    IsLowerBetter: false,
                    step.Values.Mean,
                    step.Values.Count,
                    step.Values
                ));

        yield return
        [
            .. Choose(step => step.Quality is not null)
                .Where(step => step.Quality!.Metric is not null)
                .Select(step => new Arm(
                    step.Step,
                    step.IsCandidate,
                    step.Quality!.Metric!.Name,
                    step.Quality.IsLowerBetter,
                    step.Quality.Metric.Value,
                    step.Quality.Outcomes,
                    step.Quality.Units
                )),
        ];

        List<StepEvidence> Choose(Func<StepEvidence, bool> isOfKind) =>
            [.. (evidence.Steps.Any(isOfKind) ? evidence.Steps : pooled).Where(isOfKind)];
    }

    private sealed record Arm(
        int Step,
        bool IsCandidate,
        string Metric,
        bool IsLowerBetter,
        double Value,
        long Outcomes,
        SampleSummary Units
    )
    {
        public double Loss => IsLowerBetter ? Value : -Value;
    }
}
