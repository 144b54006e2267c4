using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Core.Measurements;

/// <summary>
/// Lets devices count a number in several ranges that shrink towards 0. A declared range is often so generous that all values would fall
/// into one of its bins, and their sums would be rounded away.
/// </summary>
internal static class NestedRanges
{
    private const int Bins = 64;
    private const int Shrinkage = 8;
    private const int MaxLevels = 8;

    /// <summary>The limit on the inner ranges of all columns, which bounds the size of a plan.</summary>
    private const int MaxRanges = 400;

    /// <summary>Each range raises the privacy noise of all counts, so a private job has few, and none that is short in absolute terms.</summary>
    private const int PrivateShrinkage = 32;
    private const int MaxPrivateLevels = 4;
    private const double MaxUndividedLength = 256;

    /// <summary>Double precision cannot divide a shorter range around a large value.</summary>
    private const double MinRelativeRadius = 1e-12;

    /// <summary>Returns the value of a number's range that is nearest to 0.</summary>
    public static double OriginOf(StatisticsColumn column) =>
        Math.Clamp(0, column.Min!.Value, column.Max!.Value);

    /// <summary>Returns the inner ranges of a number whose bins are set, widest first.</summary>
    /// <param name="numbers">How many numbers the job has.</param>
    public static IEnumerable<StatisticsColumn> Of(
        StatisticsColumn column,
        int numbers,
        bool isPrivate
    )
    {
        var min = column.Min!.Value;
        var max = column.Max!.Value;
        var origin = OriginOf(column);
        var radii = isPrivate
            ? FindPrivateRadii(Math.Max(max - origin, origin - min))
            : FindRadii((max - min) / column.Bins!.Value);
        return radii
            .Take(MaxRanges / numbers)
            .Where(radius => radius > MinRelativeRadius * Math.Abs(origin))
            .Select(radius =>
                column with
                {
                    Min = Math.Max(min, origin - radius),
                    Max = Math.Min(max, origin + radius),
                    Bins = isPrivate ? column.Bins : Bins,
                }
            );
    }

    // Powers of two make the ends of the bins exact.
    private static IEnumerable<double> FindRadii(double binWidth) =>
        Enumerable
            .Range(0, MaxLevels)
            .Select(level =>
                Math.ScaleB(2 * Shrinkage, Math.ILogB(binWidth)) / Math.Pow(Shrinkage, level)
            );

    private static IEnumerable<double> FindPrivateRadii(double radius) =>
        Enumerable
            .Range(0, MaxPrivateLevels)
            .Select(level => radius / Math.Pow(PrivateShrinkage, level))
            .Where(outer => outer > MaxUndividedLength)
            .Select(outer => outer / PrivateShrinkage);
}
