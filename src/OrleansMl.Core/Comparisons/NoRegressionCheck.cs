using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Comparisons;

/// <summary>Decides whether a version is clearly worse than the served one.</summary>
/// <param name="Metric">The candidate's deciding metric.</param>
/// <param name="Candidate">The candidate's scores.</param>
/// <param name="Served">The served version's scores from its own training.</param>
/// <param name="Comparison">Both versions on the same rows; null if the served version cannot score them.</param>
internal sealed record NoRegressionCheck(
    MetricInfo Metric,
    IReadOnlyList<Evaluation> Candidate,
    IReadOnlyList<Evaluation> Served,
    ModelComparison? Comparison
)
{
    private const int MinRows = 10;
    private const int MinRowsToDiscardLearning = 100;
    private const double ClearFractionOfBaselineLoss = 0.8;
    private const double SimilarLossRatio = 1.1;
    private const double ChangedDataLossRatio = 3;

    // Between the training loss (0) and the test loss (1). About a third of the moved rows are new or were held out, so this lies halfway.
    private const double RecognizedLoss = 2.0 / 3;

    /// <summary>Whether the candidate was trained only on the rows that were added since its parent.</summary>
    public bool IsUpdate { get; init; }

    /// <summary>Whether the versions' own test scores decide, because a comparison on the same rows is biased or impossible.</summary>
    public bool UsesOwnScores { get; init; }

    /// <summary>Whether the served version's test covers only its last events, so that its score says nothing about a full training's.</summary>
    public bool HasPartialServedTest { get; init; }

    /// <summary>Whether the served version has learned from events or devices, and the candidate has not.</summary>
    public bool DiscardsLearning { get; init; }

    /// <summary>Whether too few rows were compared to show anything.</summary>
    public bool LacksRows => Comparison is { Slices: [{ Rows: < MinRows }, ..] };

    private SliceScore? AllRows => LacksRows ? null : Comparison?.Slices.ElementAtOrDefault(0);

    // The stored scores ignore sample weights, so they cannot be set against a comparison that has them.
    private bool IsWeighted => AllRows?.SampleWeight is not null;

    // Outliers in the labels would hide a difference in squared errors.
    private MetricInfo RobustMetric => Metric == CommonMetrics.Rmse ? CommonMetrics.Mae : Metric;

    /// <summary>
    /// Checks whether the served version scores the new test rows more like its training rows than like its own test rows. No manifest shows
    /// that rows moved between splits because a value changed, or because their keys were generated again.
    /// </summary>
    public bool RecognizesTestRows()
    {
        var metric = RobustMetric;
        var seen = metric.LossIn(Served.FirstOrDefault(each => each.Split == "train")?.Metrics);
        var unseen = metric.LossIn(TestOf(Served)?.Metrics);
        return !IsWeighted
            && unseen > SimilarLossRatio * seen
            && LossesOf(AllRows, metric).Served < double.Lerp(seen, unseen, RecognizedLoss);
    }

    /// <summary>Returns the reason to keep the served version; null if there is none.</summary>
    public string? FindObjection()
    {
        // Too few rows prove nothing, and on shuffled labels a model that guesses wins the comparison.
        if (
            !(IsWeighted && AllRows!.IsBetter)
            && BeatsBaseline(Served)
            && FailsBaseline()
            && !IsSimilar()
        )
            return $"unlike the served version, it is not clearly better than a baseline that ignores the inputs, on {Plurals.Count(HeldOut(Candidate).Sum(each => each.Examples), "hold-out row")}";
        if (Comparison is null)
            return UsesOwnScores ? CompareOwnScores() : null;
        if (Comparison.Unanswered > 0)
            return Promotions.DescribeUnanswered(Comparison);
        if (
            DiscardsLearning
            && (TestOf(Candidate)?.Examples ?? 0) < MinRowsToDiscardLearning
            && Comparison.Slices is [var few, ..]
            && !LossComparison.Of(few).IsBetter(LossComparison.Significant)
        )
            return $"{Comparison.Against} has also learned from events or devices, and {Plurals.Count(few.Rows, "test row is", "test rows are")} too few to show that nothing would be lost";
        if (UsesOwnScores && FindOwnMetric() is not null && CompareOwnScores() is null)
            return null;
        if (Comparison.Slices is [{ Rows: 0 }, ..])
            return UsesOwnScores ? CompareOwnScores() : null;

        var worse = Comparison.Slices.Where(IsClearlyWorse).ToList();
        return worse.Count == 0
            ? null
            : $"it is clearly worse than {Comparison.Against} on the new test rows: {Promotions.Describe(worse)}";
    }

    /// <summary>
    /// Returns a warning if the served version was good on its own rows and is useless on the new ones; otherwise null. Any candidate wins
    /// such a comparison, also one whose labels are in another unit.
    /// </summary>
    public string? FindDataChange()
    {
        if (IsWeighted)
            return null;

        // A forecast's deciding metric has no unit, but its RMSE has.
        foreach (
            var metric in new[] { Metric, CommonMetrics.Rmse }.Where(each => each.IsLowerBetter)
        )
        {
            var now = LossesOf(AllRows, metric).Served;
            var before = metric.LossIn(TestOf(Served)?.Metrics);
            if (
                now > metric.LossIn(TestOf(Candidate)?.Baseline)
                && now > ChangedDataLossRatio * before
            )
                return $"The new rows differ greatly from those of {Comparison!.Against}: its {MetricCatalog.WordsOf(metric.Name)} rose from {before:G4} to {now:G4}, so the predictions will change. Check whether the label or an input has another unit or meaning.";
        }
        return null;
    }

    private static List<Evaluation> HeldOut(IReadOnlyList<Evaluation> scores) =>
        [.. scores.Where(each => each is { Split: not "train", Examples: > 0 })];

    private static Evaluation? TestOf(IReadOnlyList<Evaluation> scores) =>
        scores.FirstOrDefault(each => each.Split == "test");

    private static (double Own, double Served) LossesOf(SliceScore? slice, MetricInfo metric) =>
        slice is null
            ? (double.NaN, double.NaN)
            : (
                metric.LossIn(ComparedMetrics.FromWire(slice.Metrics)),
                metric.LossIn(ComparedMetrics.FromWire(slice.Against))
            );

    private bool BeatsBaseline(IReadOnlyList<Evaluation> scores)
    {
        var splits = HeldOut(scores);
        if (splits.Sum(each => each.Examples) < MinRows)
            return false;

        // On a few dozen rows, not even perfect accuracy is significant.
        return splits.Exists(each => each.BeatsBaseline.Values.Contains(true))
            || (
                Metric.IsLowerBetter
                && splits.Sum(each => each.Examples * Metric.LossIn(each.Metrics))
                    < ClearFractionOfBaselineLoss
                        * splits.Sum(each => each.Examples * Metric.LossIn(each.Baseline))
            );
    }

    // An update is scored on a fraction of one batch, on which even a good model is rarely significantly better than the baseline.
    private bool FailsBaseline() =>
        IsUpdate
            ? TestOf(Candidate) is { Examples: >= RegressionLimit.ManyRows } test
                && Metric.LossIn(test.Metrics) >= Metric.LossIn(test.Baseline)
            : !BeatsBaseline(Candidate);

    // A weak model beats its baseline on some samples and not on others.
    private bool IsSimilar()
    {
        var (own, served) = LossesOf(AllRows, RobustMetric);
        return Math.Max(own, served) <= SimilarLossRatio * Math.Min(own, served);
    }

    private bool IsClearlyWorse(SliceScore slice)
    {
        if (IsUpdate && slice.Rows < MinRows)
            return false;

        if (slice.Rows >= MinRows && RegressionLimit.IsFarWorse(slice))
            return true;

        var limit = IsUpdate ? RegressionLimit.OfUpdate(slice.Rows) : RegressionLimit.OfRetraining;
        if (Promotions.CorrectedConfidence(Comparison!.Slices, slice) is { } corrected)
            limit = limit with { Confidence = corrected };

        var metric = ComparedMetrics.FindDeciding(slice) ?? Metric;
        var comparison = LossComparison.Of(slice);
        var (own, served) = LossesOf(slice, metric);
        return double.IsNaN(served - own)
            ? comparison.IsWorse(limit.Confidence)
            : limit.IsExceeded(comparison.Rescale(served - own), metric, served);
    }

    // With several outputs, the names have a prefix.
    private MetricInfo? FindOwnMetric() =>
        TestOf(Candidate)
            ?.ConfidenceIntervals.Keys.FirstOrDefault(name =>
                $"_{name}".EndsWith($"_{Metric.Name}", StringComparison.Ordinal)
                && TestOf(Served)?.ConfidenceIntervals.ContainsKey(name) == true
            )
            is { } shared
            ? Metric with
            {
                Name = shared,
            }
            : null;

    private string? CompareOwnScores()
    {
        if (HasPartialServedTest || FindOwnMetric() is not { Name: var name } metric)
            return null;

        var own = TestOf(Candidate)!;
        var served = TestOf(Served)!;
        var reference = metric.LossIn(served.Metrics);
        var comparison = LossComparison.OfMargin(
            reference - metric.LossIn(own.Metrics),
            double.Hypot(MarginOf(own), MarginOf(served)),
            own.Examples
        );
        return RegressionLimit.OfRetraining.IsExceeded(comparison, Metric, reference)
            ? $"its test score is clearly worse than the served version's: {MetricCatalog.WordsOf(name)} {own.Metrics[name]:G3} vs. {served.Metrics[name]:G3}"
            : null;

        double MarginOf(Evaluation scores) =>
            (scores.ConfidenceIntervals[name].High - scores.ConfidenceIntervals[name].Low) / 2;
    }
}
