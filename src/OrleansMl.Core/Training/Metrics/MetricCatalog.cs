using System.Text.RegularExpressions;

namespace OrleansMl.Core.Training.Metrics;

/// <summary>The usual names and the ranges of the metrics, for pages and reports.</summary>
public static partial class MetricCatalog
{
    // A segmentation has this metric for each class, followed by the class's name.
    private const string ClassIou = "iou_";

    private static readonly (double Min, double Max) Fraction = (0, 1);
    private static readonly (double Min, double Max) NotNegative = (0, double.PositiveInfinity);
    private static readonly (double Min, double Max) Any = (
        double.NegativeInfinity,
        double.PositiveInfinity
    );

    // The most informative metrics come first. The words are those for the middle of a sentence.
    private static readonly (string Name, string Words, (double Min, double Max) Range)[] Metrics =
    [
        (MetricNames.MicroF1, "micro F1", Fraction),
        (MetricNames.MicroPrecision, "micro precision", Fraction),
        (MetricNames.MicroRecall, "micro recall", Fraction),
        (MetricNames.Matched, "matched views", Fraction),
        (MetricNames.Perplexity, "perplexity", (1, double.PositiveInfinity)),
        (MetricNames.EntityF1, "entity F1", Fraction),
        (MetricNames.EntityPrecision, "entity precision", Fraction),
        (MetricNames.EntityRecall, "entity recall", Fraction),
        (MetricNames.MeanIou, "mean IoU", Fraction),
        (MetricNames.PixelAccuracy, "pixel accuracy", Fraction),
        ("ndcg", "NDCG", Fraction),
        ("mrr", "MRR", Fraction),
        (MetricNames.Pinball, "pinball loss", NotNegative),
        (MetricNames.Covered, "quantile coverage", Fraction),
        (MetricNames.RocAuc, "ROC AUC", Fraction),
        (MetricNames.Accuracy, "accuracy", Fraction),
        (MetricNames.F1, "F1", Fraction),
        (MetricNames.MacroF1, "macro F1", Fraction),
        (MetricNames.LogLoss, "log loss", NotNegative),
        (MetricNames.PrAuc, "PR AUC", Fraction),
        (MetricNames.RootMeanSquaredError, "RMSE", NotNegative),
        (MetricNames.MeanAbsoluteError, "MAE", NotNegative),
        (MetricNames.R2, "R²", (double.NegativeInfinity, 1)),
        (MetricNames.Precision, "precision", Fraction),
        (MetricNames.Recall, "recall", Fraction),
        (MetricNames.MacroPrecision, "macro precision", Fraction),
        (MetricNames.MacroRecall, "macro recall", Fraction),
        (MetricNames.ClassesOff, "mean distance in classes", NotNegative),
        (MetricNames.Forgetting, "forgetting", Any),
        (MetricNames.Loss, "loss", Any),
    ];

    /// <summary>Returns a metric's position among the most informative ones. Those of single outputs or tags, and unknown ones, come last.</summary>
    public static int RankOf(string metric) =>
        Find(metric) is { Prefix: "", Index: var index } ? index : Metrics.Length;

    /// <summary>Returns a metric's name for the middle of a sentence, such as "macro F1". An output's prefix is kept.</summary>
    public static string WordsOf(string metric) =>
        Find(metric) switch
        {
            _ when IsClassIou(metric) => $"IoU of {metric[ClassIou.Length..]}",
            var (prefix, index, cutoff) =>
                $"{prefix.Replace('_', ' ')}{Metrics[index].Words}{cutoff}",
            null => metric.Replace('_', ' '),
        };

    /// <summary>Returns a metric's name for a heading, such as "Macro F1".</summary>
    public static string TitleOf(string metric) =>
        WordsOf(metric) is [var first, .. var rest] && RankOf(metric) < Metrics.Length
            ? char.ToUpperInvariant(first) + rest
            : WordsOf(metric);

    /// <summary>Returns the values that a metric can have; all numbers if the metric is unknown.</summary>
    public static (double Min, double Max) RangeOf(string metric) =>
        Find(metric) switch
        {
            _ when IsClassIou(metric) => Fraction,
            { Index: var index } => Metrics[index].Range,
            null => Any,
        };

    private static bool IsClassIou(string metric) =>
        metric.StartsWith(ClassIou, StringComparison.Ordinal);

    // The longest match wins: label_macro_f1 is the macro F1 of "label", not the F1 of "label_macro".
    private static (string Prefix, int Index, string Cutoff)? Find(string metric)
    {
        ArgumentNullException.ThrowIfNull(metric);
        var cutoff = Cutoff().Match(metric);
        var name = metric[..(metric.Length - cutoff.Length)];
        var matches = Metrics
            .Index()
            .Where(each => $"_{name}".EndsWith($"_{each.Item.Name}", StringComparison.Ordinal))
            .ToList();
        if (matches.Count == 0)
            return null;

        var (index, found) = matches.MaxBy(each => each.Item.Name.Length);
        return (
            name[..^found.Name.Length],
            index,
            cutoff.Success ? $"@{cutoff.Groups["k"].Value}" : ""
        );
    }

    [GeneratedRegex("_at_(?<k>[0-9]+)$", RegexOptions.NonBacktracking)]
    private static partial Regex Cutoff();
}
