using OrleansMl.Contracts.Models;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Comparisons;

/// <summary>Decides whether a version qualifies for an alias.</summary>
public static class Promotions
{
    private const int MaxReported = 10;

    /// <summary>Classifiers are described by the metrics of their probabilities: the decision is by log loss, and accuracy misleads when a class is rare.</summary>
    private static readonly string[] Headlines =
    [
        .. new[] { CommonMetrics.LogLoss, CommonMetrics.RocAuc, CommonMetrics.PrAuc }.Select(
            metric => ComparedMetrics.ToWire(metric.Name)
        ),
    ];

    /// <summary>Returns whether a version beats the other one, and the reason. <see cref="NoRegressionCheck"/> decides the requirement that needs no gain.</summary>
    public static (bool Deserves, string Reason) Decide(
        ModelComparison comparison,
        bool withMetrics = true
    )
    {
        ArgumentNullException.ThrowIfNull(comparison);
        if (comparison.Against is not { } other)
            return (true, "there is no current version to compare with");
        if (comparison.Model == other)
            return (true, "it already has the alias");
        if (comparison.Unanswered > 0)
            return (false, DescribeUnanswered(comparison));
        var failed = comparison
            .Slices.Where(slice => !LossComparison.Of(slice).IsBetter(LossComparison.Significant))
            .ToList();
        var basis = comparison.HasFunctionLabels
            ? " on labels from labeling functions, not from people"
            : "";
        if (comparison.Warnings is { Count: > 0 })
            basis += " (see the comparison's warnings)";
        return failed.Count == 0
            ? (true, $"it beats {other}{basis}{Detail(comparison.Slices)}")
            : (false, $"{comparison.Model} does not beat {other}{basis}{Detail(failed)}");

        string Detail(IReadOnlyList<SliceScore> slices)
        {
            if (withMetrics)
                return $": {Describe(slices)}";
            if (slices.Count == 0 || slices[0] == comparison.Slices[0])
                return "";
            return $" in {string.Join("; ", slices.Take(MaxReported).Select(slice => slice.Slice))}";
        }
    }

    /// <summary>Returns a promotion's reason without the metrics, for a reader who sees them in a table.</summary>
    public static string Summarize(PromotedVersion result)
    {
        ArgumentNullException.ThrowIfNull(result);
        return result.Summary ?? result.Reason;
    }

    /// <summary>Adds a sentence to a promotion's reason and to its summary.</summary>
    internal static PromotedVersion AddToReason(PromotedVersion result, string sentence) =>
        result with
        {
            Reason = $"{result.Reason}. {sentence}",
            Summary = result.Summary is null ? null : $"{result.Summary}. {sentence}",
        };

    /// <summary>Returns both versions' metrics on all rows, the most important first.</summary>
    public static IReadOnlyList<(string Title, double Value, double? Against)> Tabulate(
        ModelComparison comparison
    )
    {
        ArgumentNullException.ThrowIfNull(comparison);

        return
        [
            .. from whole in comparison.Slices.DistinctBy(slice => slice.Output)
            let against = ComparedMetrics.FromWire(whole.Against)
            from metric in ComparedMetrics
                .FromWire(whole.Metrics)
                .OrderBy(metric => MetricCatalog.RankOf(metric.Key))
            select (
                (whole.Output is null ? "" : $"{whole.Output}: ")
                    + MetricCatalog.TitleOf(metric.Key),
                metric.Value,
                against.TryGetValue(metric.Key, out var other) ? other : (double?)null
            ),
        ];
    }

    /// <summary>
    /// Returns the confidence for testing a slice, with the Bonferroni correction; null if it has all rows. Without the correction, one of
    /// many unchanged slices would nearly always look worse by chance.
    /// </summary>
    internal static double? CorrectedConfidence(IReadOnlyList<SliceScore> slices, SliceScore slice)
    {
        var wholes = slices.DistinctBy(each => each.Output).ToList();
        var tests = Math.Max(1, slices.Except(wholes).Count(each => each.Noise is not null));
        return wholes.Contains(slice) ? null : 1 - ((1 - LossComparison.Significant) / tests);
    }

    internal static string DescribeUnanswered(ModelComparison comparison) =>
        $"{comparison.Model} returned no prediction for {Plurals.Count(comparison.Unanswered, "row")} that {comparison.Against} can predict";

    internal static string Describe(IReadOnlyList<SliceScore> slices) =>
        string.Join("; ", slices.Take(MaxReported).Select(Describe))
        + (
            slices.Count > MaxReported
                ? $"; and {Plurals.Count(slices.Count - MaxReported, "more slice")}"
                : ""
        );

    private static string Describe(SliceScore slice)
    {
        var name = $"{(slice.Output is null ? "" : $"{slice.Output}, ")}{slice.Slice}";
        if (slice.Rows == 0)
            return $"{name} has no rows to compare on";

        var metrics = Headlines
            .Where(metric => slice.Metrics.ContainsKey(metric) && slice.Against.ContainsKey(metric))
            .DefaultIfEmpty(slice.Metrics.Keys.FirstOrDefault() ?? "")
            .Select(metric =>
                $"{metric} {slice.Metrics.GetValueOrDefault(metric):0.###} vs. {slice.Against.GetValueOrDefault(metric):0.###}"
            );
        var change =
            slice.Gain < 0 ? $"increased by {-slice.Gain:G3}" : $"reduced by {slice.Gain:G3}";
        var test = slice.Noise is null
            ? "too few rows, queries or series with varied ground truth to test the difference"
            : $"{slice.Loss ?? "loss"} {change} ± {slice.Noise:G3}";
        return $"{name} ({slice.Rows} rows): {string.Join(", ", metrics)}, {test}";
    }
}
