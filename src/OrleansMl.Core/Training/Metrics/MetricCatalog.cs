using System.Collections.Frozen;
using System.Text.RegularExpressions;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Training.Metrics;

/// <summary>The usual names and the ranges of the metrics, for pages and reports.</summary>
public static partial class MetricCatalog
{
    // A segmentation has this metric for each class, followed by the class's name.
    internal const string ClassIou = "iou_";

    // The most informative metrics come first.
    private static readonly MetricInfo[] Metrics =
    [
        .. TaskRegistry
            .OwnMetrics.Select(metric => metric with { Name = Cutoff().Replace(metric.Name, "") })
            .DistinctBy(metric => metric.Name),
        .. CommonMetrics.All,
    ];

    private static readonly FrozenDictionary<string, MetricInfo> ByName = CommonMetrics
        .All.Append(CommonMetrics.Bias)
        .Concat(TaskRegistry.OwnMetrics)
        .DistinctBy(metric => metric.Name)
        .ToFrozenDictionary(metric => metric.Name, StringComparer.Ordinal);

    /// <summary>Returns the metric that has exactly this name, without an output's prefix; null if there is none.</summary>
    public static MetricInfo? Named(string name) => ByName.GetValueOrDefault(name);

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
            _ when IsClassIou(metric) => (0, 1),
            { Index: var index } => (Metrics[index].Min, Metrics[index].Max),
            null => (double.NegativeInfinity, double.PositiveInfinity),
        };

    internal static bool IsClassIou(string metric) =>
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
