using System.Globalization;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Metrics;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>Describes live quality, for the command line and the console alike.</summary>
public static class QualityText
{
    /// <summary>Splits a name such as <c>mase_at_3</c>; null unless it is the metric of a forecast's step.</summary>
    public static (string Metric, int Step)? ParseStep(string name) =>
        name.Split("_at_") is [var metric, var suffix]
        && MetricCatalog.Named(metric) is { HasSteps: true }
        && int.TryParse(suffix, CultureInfo.InvariantCulture, out var step)
            ? (metric, step)
            : null;

    public static bool IsOfStep(string name) => ParseStep(name) is not null;

    public static string FormatValue(LiveMetric metric) =>
        FormatValue(metric.Value, metric.Low, metric.High);

    /// <summary>Lists a report's metrics without those of single steps. One that has a <see cref="WatchMeasure"/> appears under that name.</summary>
    public static IEnumerable<string> Summarize(QualityReport report) =>
        report
            .Metrics.Select(metric =>
                $"{metric.Measure} {FormatValue(metric.Value, metric.Low, metric.High)}"
            )
            .Concat(
                report
                    .TaskMetrics.ExceptBy(
                        report.Metrics.Select(metric => QualityMeasures.NameOf(metric.Measure)),
                        metric => metric.Name
                    )
                    .Where(metric => !IsOfStep(metric.Name))
                    .Select(metric => $"{metric.Name} {FormatValue(metric)}")
            );

    /// <summary>Returns a line for each metric that has values by forecast step.</summary>
    public static IEnumerable<string> ListSteps(QualityReport report) =>
        report
            .TaskMetrics.Where(metric => IsOfStep(metric.Name))
            .Select(metric => (Name: ParseStep(metric.Name)!.Value, metric.Value))
            .GroupBy(
                each => each.Name.Metric,
                each => Invariant($"{each.Name.Step}: {each.Value:0.###}")
            )
            .Select(steps => $"{steps.Key} by step: {string.Join(", ", steps)}");

    /// <summary>Says how many of a version's predictions have outcomes; null if that is unknown.</summary>
    public static string? DescribeOutcomes(WatchedQuality quality) =>
        quality.OutcomeFraction is { } fraction
            ? DescribeOutcomes(fraction, quality.OnlyClass) + DescribeLeftOut(quality)
            : null;

    /// <summary>Says which outcomes a version's metrics leave out, after a space; empty if none.</summary>
    public static string DescribeLeftOut(WatchedQuality quality) =>
        (
            quality.EarlyOutcomes is { } early
                ? $" The metrics leave out {Plurals.Count(early, "early outcome")} until the later ones of their period have arrived."
                : ""
        )
        + (
            quality.Total.ImplausibleLabels is > 0 and var implausible
                ? $" The metrics leave out {Plurals.Count(implausible, "implausible label")}."
                : ""
        );

    /// <summary>Returns a caveat if the latest outcomes among windows of predictions have only one class; otherwise null.</summary>
    public static string? FindCaveat(IEnumerable<QualityWindow> windows) =>
        OutcomeBlock.Of(windows).LastOrDefault() is { IsComplete: false } block
        && OutcomeSums.FindOnlyClass(block.Sums) is { } label
            ? DescribeOutcomes(block.OutcomeFraction, label)
            : null;

    public static string Describe(ArmStatistics arm) =>
        Invariant(
            $"Version {arm.Version} has ground truth for {Plurals.Count(arm.GroundTruthOutcomes ?? 0, "row")}"
        )
        + (
            arm.Quality is { } metric
                ? $": {metric.Name} {FormatValue(metric)}."
                : ", which does not define the metric yet."
        );

    private static string DescribeOutcomes(double fraction, string? onlyClass) =>
        Invariant($"{100 * fraction:0.#}% of the predicted rows have an outcome")
        + (
            onlyClass is null
                ? "."
                : $", all of the class '{onlyClass}', so the metrics say little about the model."
        );

    private static string FormatValue(double value, double? low, double? high) =>
        low is null
            ? Invariant($"{value:0.####}")
            : Invariant($"{value:0.####} ({low:0.####} to {high:0.####})");
}
