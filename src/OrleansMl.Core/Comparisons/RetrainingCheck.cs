using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Comparisons;

/// <summary>Decides whether a retrained version is clearly worse than the served one.</summary>
/// <param name="Candidate">The new version's scores.</param>
/// <param name="Served">The served version's scores from its own training.</param>
/// <param name="Comparison">Both versions on the new test rows; null if the served version cannot score them.</param>
internal sealed record RetrainingCheck(
    IReadOnlyList<Evaluation> Candidate,
    IReadOnlyList<Evaluation> Served,
    ModelComparison? Comparison
)
{
    private const int MinHeldOutRows = 10;
    private const double ClearFractionOfBaselineLoss = 0.8;
    private const double SimilarLossRatio = 1.1;
    private const double ChangedDataLossRatio = 3;

    // On many rows, or on classes that are easy to separate, differences without any consequence are significant.
    private const double MinRelativeChange = 0.02;
    private const double MinLogLossChange = 0.01;

    private static readonly string[] Losses =
    [
        MetricNames.LogLoss,
        MetricNames.RootMeanSquaredError,
    ];

    /// <summary>Whether the versions' own test scores decide, because a comparison on the new test rows is biased or impossible.</summary>
    public bool UsesOwnScores { get; init; }

    /// <summary>Checks whether a row that two dataset versions share cannot have moved from the training split to the test split.</summary>
    public static bool KeepsSplits(DatasetManifest before, DatasetManifest after)
    {
        if (before.Id == after.Id)
            return true;

        var policy = after.Splits with { TrainUntil = null, ValidationUntil = null };
        if (policy != before.Splits with { TrainUntil = null, ValidationUntil = null })
            return false;
        if (policy is not { Time: null, Group: null, Column: null, Key: null })
            return true;

        // The hash covers every column.
        return policy is { Kind: SplitKind.Hash, StratifyBy: null }
            && before
                .Schema.Select(column => (column.Name, column.Kind))
                .SequenceEqual(after.Schema.Select(column => (column.Name, column.Kind)));
    }

    /// <summary>
    /// Checks whether the served version scores the new test rows more like its training rows than like its own test rows. No manifest shows
    /// that rows moved between splits because a value changed, or because their keys were generated again.
    /// </summary>
    public bool RecognizesTestRows()
    {
        if (
            Comparison is not { Slices: [var all, ..] }
            || TestOf(Served) is not { } test
            || Served.FirstOrDefault(each => each.Split == "train") is not { } train
        )
            return false;

        var loss = test.Metrics.ContainsKey(MetricNames.LogLoss)
            ? MetricNames.LogLoss
            : MetricNames.MeanAbsoluteError;
        var seen = train.Metrics.GetValueOrDefault(loss, double.NaN);
        var unseen = test.Metrics.GetValueOrDefault(loss, double.NaN);
        return unseen > SimilarLossRatio * seen && Find(all, loss)?.Served < (seen + unseen) / 2;
    }

    /// <summary>Returns the reason to keep the served version; null if there is none.</summary>
    public string? FindObjection()
    {
        // Too few rows prove nothing, and on shuffled labels a model that guesses wins the comparison.
        if (BeatsBaseline(Served) && !BeatsBaseline(Candidate) && !IsSimilar())
            return $"unlike the served version, it is not clearly better than a baseline that ignores the inputs, on {Plurals.Count(HeldOut(Candidate).Sum(each => each.Examples), "hold-out row")}";
        if (Comparison is null)
            return UsesOwnScores ? CompareOwnScores() : null;
        if (Comparison.Unanswered > 0)
            return Promotions.Decide(Comparison, PromotionRequirement.NotWorse).Reason;

        var worse = Comparison.Slices.Where(IsClearlyWorse).ToList();
        if (
            worse.Count == 0
            || (UsesOwnScores && FindOwnMetric() is not null && CompareOwnScores() is null)
        )
            return null;

        return $"it is clearly worse than {Comparison.Against} on the new test rows: {Promotions.Describe(worse)}";
    }

    /// <summary>
    /// Returns a warning if the served version was good on its own rows and is useless on the new ones; otherwise null. Any candidate wins
    /// such a comparison, also one whose labels are in another unit.
    /// </summary>
    public string? FindDataChange()
    {
        if (
            Comparison is not { Slices: [{ Rows: >= MinHeldOutRows } all, ..] }
            || TestOf(Served) is not { } served
            || TestOf(Candidate) is not { } candidate
        )
            return null;

        foreach (var loss in Losses)
        {
            if (Find(all, loss)?.Served is not { } now)
                continue;
            var before = served.Metrics.GetValueOrDefault(loss, double.NaN);
            var baseline = candidate.Baseline.GetValueOrDefault(loss, double.NaN);
            if (now > baseline && now > ChangedDataLossRatio * before)
                return $"The new rows differ greatly from those of {Comparison.Against}: its {MetricCatalog.WordsOf(loss)} rose from {before:G4} to {now:G4}, so the predictions will change. Check whether the label or an input has another unit or meaning.";
        }
        return null;
    }

    private static List<Evaluation> HeldOut(IReadOnlyList<Evaluation> scores) =>
        [.. scores.Where(each => each is { Split: not "train", Examples: > 0 })];

    private static Evaluation? TestOf(IReadOnlyList<Evaluation> scores) =>
        scores.FirstOrDefault(each => each.Split == "test");

    private static bool BeatsBaseline(IReadOnlyList<Evaluation> scores)
    {
        var splits = HeldOut(scores);
        if (splits.Sum(each => each.Examples) < MinHeldOutRows)
            return false;

        // On a few dozen rows, not even perfect accuracy is significant.
        return splits.Exists(each => each.BeatsBaseline.Values.Contains(true))
            || Losses.Any(loss =>
                splits.Sum(each => each.Examples * each.Metrics.GetValueOrDefault(loss, double.NaN))
                < ClearFractionOfBaselineLoss
                    * splits.Sum(each =>
                        each.Examples * each.Baseline.GetValueOrDefault(loss, double.NaN)
                    )
            );
    }

    private static bool IsClearlyWorse(SliceScore slice) =>
        slice.IsWorse
        && Losses.All(loss =>
            Find(slice, loss) is not var (own, served) || Matters(loss, own - served, served)
        );

    private static bool Matters(string metric, double change, double served) =>
        change > MinRelativeChange * Math.Abs(served)
        && (metric != MetricNames.LogLoss || change > MinLogLossChange);

    private static (double Own, double Served)? Find(SliceScore slice, string metric) =>
        slice.Metrics.Keys.FirstOrDefault(key => ComparedMetrics.ToTrainingName(key) == metric)
            is { } found
        && slice.Against.TryGetValue(found, out var served)
            ? (slice.Metrics[found], served)
            : null;

    // A weak model beats its baseline on some samples and not on others. Outliers in the labels would hide a difference in squared errors.
    private bool IsSimilar() =>
        Comparison is { Slices: [{ Rows: >= MinHeldOutRows } all, ..] }
        && (Find(all, MetricNames.LogLoss) ?? Find(all, MetricNames.MeanAbsoluteError))
            is var (own, served)
        && Math.Max(own, served) <= SimilarLossRatio * Math.Min(own, served);

    private string? FindOwnMetric() =>
        TestOf(Candidate) is { } own && TestOf(Served) is { } served
            ? own
                .ConfidenceIntervals.Keys.Intersect(served.ConfidenceIntervals.Keys)
                .OrderByDescending(metric => Losses.Contains(metric))
                .FirstOrDefault()
            : null;

    private string? CompareOwnScores()
    {
        if (FindOwnMetric() is not { } metric)
            return null;

        var own = TestOf(Candidate)!;
        var served = TestOf(Served)!;
        var change = own.Metrics[metric] - served.Metrics[metric];
        if (MetricNames.HigherIsBetter(metric))
            change = -change;

        return
            change > double.Hypot(MarginOf(own), MarginOf(served))
            && Matters(metric, change, served.Metrics[metric])
            ? $"its test score is clearly worse than the served version's: {MetricCatalog.WordsOf(metric)} {own.Metrics[metric]:G3} vs. {served.Metrics[metric]:G3}"
            : null;

        double MarginOf(Evaluation scores) =>
            (scores.ConfidenceIntervals[metric].High - scores.ConfidenceIntervals[metric].Low) / 2;
    }
}
