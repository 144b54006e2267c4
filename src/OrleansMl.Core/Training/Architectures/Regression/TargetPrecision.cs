using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Architectures.Regression;

/// <summary>Decides which regression targets would lose digits in single precision.</summary>
internal static class TargetPrecision
{
    /// <summary>The default L2 penalty where <see cref="NeedsExactFit"/> holds.</summary>
    public const double NegligiblePenalty = 1e-4;

    /// <summary>From this many rows per input, a linear model does not overfit noticeably without a penalty.</summary>
    private const int RowsPerInput = 20;

    /// <summary>Above this, FP32 skips integers.</summary>
    private const double LargestExactInteger = 1 << 24;

    /// <summary>The ratio of size to standard deviation from which centering such a large target gains at least five bits.</summary>
    private const double LargeTargetRatio = 32;

    /// <summary>The ratio from which a standard deviation spans only about a thousand FP32 values, whatever the size.</summary>
    private const double AnyTargetRatio = 16_384;

    /// <summary>Returns whether a target is so large compared with its spread that it needs an offset and an FP64 output.</summary>
    public static bool NeedsDouble(ColumnStatistics target)
    {
        var size = Math.Abs(target.Mean ?? 0);
        var deviation = target.StandardDeviation ?? 0;
        if (size > LargestExactInteger)
            return size > LargeTargetRatio * deviation;
        return target.Minimum != target.Maximum && size > AnyTargetRatio * deviation;
    }

    /// <summary>
    /// Returns whether a linear model should do without the default penalty. That penalty shrinks predictions toward the mean by one part in the
    /// number of rows, which would spoil the last digits of a large target.
    /// </summary>
    public static bool NeedsExactFit(TrainingConfig config, DatasetManifest dataset) =>
        dataset.Statistics.FirstOrDefault(split => split.Split == "train") is { } train
        && train.Rows >= RowsPerInput * config.Inputs.Count
        && config.Inputs.All(input => input.Type is FeatureType.Number or FeatureType.Binary)
        && config.Outputs.All(output =>
            output.Type is FeatureType.Number
            && train.Columns.Any(column => column.Column == output.Column && NeedsDouble(column))
        );

    /// <summary>
    /// Gives all quantile outputs of a column the offset of the first one that has any, so that quantiles can be compared before it is added. Their offsets
    /// differ if a warm start adds an output. Each output computes the same function as before.
    /// </summary>
    public static IReadOnlyList<HeadPlan> ShareOffsets(IReadOnlyList<HeadPlan> heads) =>
        [
            .. heads.Select(head =>
                head.Share is not null
                && heads.FirstOrDefault(other =>
                    other is { Share: not null, TargetOffset: not null }
                    && other.Column == head.Column
                )
                    is { TargetOffset: { } offset }
                    ? WithOffset(head, offset)
                    : head
            ),
        ];

    /// <summary>Changes an output's offset, and its shift to compensate.</summary>
    public static HeadPlan WithOffset(HeadPlan head, double offset) =>
        head with
        {
            TargetOffset = offset,
            TargetShift = (float)((head.TargetOffset ?? 0) - offset + head.TargetShift),
        };
}
