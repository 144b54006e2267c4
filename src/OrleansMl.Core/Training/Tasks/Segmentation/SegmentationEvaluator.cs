using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Core.Training.Tasks.Segmentation;

/// <summary>Computes the intersection over union of each class from the statistics of <see cref="SemanticSegmentation"/>.</summary>
/// <param name="classes">Needed only to add rows.</param>
internal sealed class SegmentationEvaluator(IReadOnlyList<string> classes) : LossEvaluator
{
    /// <summary>The position of the first class's correct pixels among a row's statistics.</summary>
    public const int FirstCount = 2;

    /// <summary>With more classes, one metric for each would bury the others.</summary>
    private const int MaxClassMetrics = 32;

    private readonly string[] _names = [.. classes.Select(name => MetricCatalog.ClassIou + name)];

    public static MetricInfo MeanIou { get; } = new(MetricNames.MeanIou, "mean IoU");

    public override IReadOnlyList<MetricInfo> Deciding { get; } = [MeanIou];

    public override MetricEstimate? Estimate(MetricSums sums, string name) =>
        name is MetricNames.MeanIou && PresentIn(sums) is [_, ..] present
            ? new(
                present.Average(each => sums[each].Numerator / sums[each].Denominator),
                null,
                sums.Rows
            )
            : base.Estimate(sums, name);

    internal override Func<MetricSums, double> Linearize(MetricSums all, string name)
    {
        var present = PresentIn(all).Length;
        return unit =>
            PresentIn(unit) is [_, ..] own
                ? own.Sum(each => all[each].InfluenceOf(unit[each])) / present
                : double.NaN;
    }

    private protected override void AddUnit(MetricSums sums, ReadOnlySpan<ScoredRow> unit)
    {
        base.AddUnit(sums, unit);
        foreach (var row in unit)
        {
            var correct = row.Statistics[FirstCount..(FirstCount + _names.Length)];
            sums.Add(MetricNames.PixelAccuracy, correct.Sum(), row[Weight]);
            foreach (var (i, name) in _names.Index())
                sums.Add(name, correct[i], row[FirstCount + _names.Length + i] - correct[i]);
        }
    }

    private protected override IEnumerable<string> NameMetrics(MetricSums sums) =>
        [
            MetricNames.MeanIou,
            MetricNames.PixelAccuracy,
            .. _names.Length <= MaxClassMetrics ? _names : [],
            MetricNames.Loss,
        ];

    /// <summary>Returns the ratios of the classes that are labeled or predicted in any pixel.</summary>
    private static string[] PresentIn(MetricSums sums) =>
        [.. sums.Ratios.Keys.Where(MetricCatalog.IsClassIou).Order(StringComparer.Ordinal)];
}
