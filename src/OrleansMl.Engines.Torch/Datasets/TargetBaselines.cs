using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Fits constant baselines to the training targets.</summary>
internal static class TargetBaselines
{
    /// <summary>The quantile of more streamed rows is estimated from this many, evenly spaced.</summary>
    private const int MaxSortedRows = 1_000_000;

    /// <summary>Returns one baseline per head.</summary>
    public static IReadOnlyList<OutputBaseline> Of(
        IReadOnlyList<HeadPlan> heads,
        SplitTable train
    ) => [.. train.Targets.Select((target, i) => Of(heads[i], target, train.Rows))];

    private static OutputBaseline Of(HeadPlan head, TargetColumn target, int rows)
    {
        switch (target)
        {
            case TargetColumn.Category category:
                var classes = new long[head.Classes.Count];
                for (var row = 0; row < rows; row++)
                    classes[category.Classes[row][0]]++;
                return OutputBaseline.OfClasses(classes);
            case TargetColumn.Binary binary:
                long positive = 0;
                for (var row = 0; row < rows; row++)
                    positive += binary.Flags[row][0] > 0.5f ? 1 : 0;
                return OutputBaseline.OfClasses([rows - positive, positive]);
            default:
                var values = ((TargetColumn.Number)target).Values;
                var means = new double[values.Width];
                if (head.Share is { } share)
                    return OutputBaseline.OfMeans([
                        .. means.Select((_, i) => (double)Quantile(values, rows, i, share)),
                    ]);
                for (var row = 0; row < rows; row++)
                for (var i = 0; i < means.Length; i++)
                    means[i] += (values[row][i] - means[i]) / (row + 1);
                return OutputBaseline.OfMeans(means);
        }
    }

    private static float Quantile(RowStore<float> values, int rows, int position, float share)
    {
        var count = values.Spill is null ? rows : Math.Min(rows, MaxSortedRows);
        float[] sample =
        [
            .. Enumerable
                .Range(0, count)
                .Select(i => values[(int)((long)i * rows / count)][position]),
        ];
        return OrderStatistics.Quantile(sample, share);
    }
}
