namespace OrleansMl.Core.Datasets;

/// <summary>Size limits for statistics, which are embedded in the manifest.</summary>
/// <param name="DistinctValues">Distinct values counted per column and split. A column with more is marked truncated.</param>
/// <param name="ValueLength">The maximum characters in a counted string. A column with a longer value is marked truncated.</param>
/// <param name="KeptWhenTruncated">The number of most frequent values kept for a truncated column.</param>
/// <param name="DistinctValuesInAll">Values kept over all columns and splits; the columns with the most are truncated first.</param>
/// <param name="BytesOfDistinctValues">The approximate memory budget for value counts across all columns and splits. A column that exceeds the remaining budget is marked truncated.</param>
/// <param name="QuantilesInAll">
/// CDF points kept across all columns and splits. If even <see cref="MinQuantiles"/> per column do not fit, only the training split keeps
/// them, or failing that none does.
/// </param>
/// <param name="QuantilesPerColumn">The maximum points per column and split.</param>
/// <param name="QuantileMemory">Values held during accumulation across all columns and splits, about 24 bytes each.</param>
/// <param name="ValueCharactersInAll">The total length of the values kept, so that a manifest fits in a message to a worker.</param>
public sealed record StatisticsLimits(
    int DistinctValues = 10_000,
    int ValueLength = 256,
    int KeptWhenTruncated = 100,
    int DistinctValuesInAll = 60_000,
    long BytesOfDistinctValues = 64L << 20,
    int QuantilesInAll = 6_000,
    int QuantilesPerColumn = 33,
    int QuantileMemory = 500_000,
    int ValueCharactersInAll = 3_000_000
)
{
    /// <summary>The minimum number of points for a distribution to be kept.</summary>
    public const int MinQuantiles = 9;

    private const int PartCapacity = 128;

    /// <summary>The most values that one column and split holds during accumulation.</summary>
    public int QuantileCapacity { get; init; } = 1_024;

    /// <summary>Returns the limits for one of several parts. Combining them costs more precision than a small sketch, which is far quicker.</summary>
    public StatisticsLimits ForPart() => this with { QuantileCapacity = PartCapacity };

    /// <summary>Returns the number of CDF points per column in a split, or 0 to keep none.</summary>
    public int QuantilesOf(int columns, int split)
    {
        var everywhere = QuantilesInAll / Math.Max(1, columns * DatasetSplits.Names.Count);
        var each =
            everywhere >= MinQuantiles || split != DatasetSplits.Train
                ? everywhere
                : QuantilesInAll / Math.Max(1, columns);
        return each < MinQuantiles ? 0 : Math.Min(each, QuantilesPerColumn);
    }
}
