using static System.FormattableString;

namespace OrleansMl.Core.Incidents.Rules;

/// <summary>One column of a block, with what its history and the earlier live blocks have shown.</summary>
/// <param name="Index">The column's position.</param>
/// <param name="Rows">The number of the block's rows.</param>
/// <param name="Sorted">The values that are not missing, in ascending order.</param>
internal record ColumnValues(
    int Index,
    ColumnHistory History,
    ColumnLimits Limits,
    ColumnMemory Memory,
    int Rows,
    double[] Sorted
)
{
    /// <summary>A fraction must exceed its limit by this much, besides its sampling noise.</summary>
    public const double MinIncrease = 0.1;

    /// <summary>From this fraction of the rows on, a column is as good as missing or constant.</summary>
    public const double LostFraction = 0.9;

    /// <summary>The smallest fraction of the rows in which renamed categories count.</summary>
    public const double MinRenamed = 0.02;

    /// <summary>A column has collapsed if its distinct values have become fewer by this factor.</summary>
    public const int CollapseFactor = 4;

    /// <summary>A jump exceeds the history's largest by this factor.</summary>
    public const double JumpFactor = 1.25;

    /// <summary>The smallest move of a number that counts, in standard deviations of its history.</summary>
    public const double MinJumpDeviations = 0.25;

    private const double StandardErrors = 3;
    private const double MinVariance = 0.02;

    // The rows with other values that even the most uniform block would have.
    private const int MinOtherRows = 10;

    public SampledColumn Column => History.Column;

    /// <summary>The column's name in quotes.</summary>
    public string Name => $"'{Column.Name}'";

    public static string Percent(double fraction) => Invariant($"{100 * fraction:0.#}%");

    /// <summary>Returns three binomial standard errors of a fraction of the rows. The variance has a floor, or a usual fraction of 0 would allow no exception.</summary>
    public double Noise(double fraction) =>
        StandardErrors * Math.Sqrt(Math.Max(fraction * (1 - fraction), MinVariance) / Rows);

    /// <summary>Returns whether these values are all equal, although every earlier block had others.</summary>
    public bool IsUnusuallyConstant(BlockSummary? summary) =>
        summary is { Distinct: 1 }
        && (1 - Math.Max(Limits.MaxTopFraction, Memory.MaxTopFraction)) * Sorted.Length
            >= MinOtherRows;

    /// <summary>Creates an incident of this column.</summary>
    public Incident Report(
        IncidentCause cause,
        double fraction,
        string text,
        Action<double[][]> replay
    ) => new(cause, [Index], fraction, text, replay);
}
