using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Incidents;

/// <summary>Derives the bounds beyond which a single number is suspect.</summary>
/// <remarks>
/// The bounds are outlier fences, some multiples of the earlier range outside it. The studentized range, which is the range in standard
/// deviations, shows how heavy the tails are: it is about 7 for a few thousand normal values. The fences widen with the square of its excess,
/// up to tenfold. They use only a column's stored statistics, so no rows are read.
/// </remarks>
public static class PlausibleRanges
{
    /// <summary>A value this many range widths outside the earlier range is not sampling noise.</summary>
    private const double FarRanges = 10;

    /// <summary>The typical range of a few thousand normal samples, in standard deviations.</summary>
    private const double UsualDeviations = 7;
    private const int MinRows = 50;
    private const double MicrosecondsPerYear = 366 * 24 * 3600 * 1e6;

    /// <summary>Just above -99, the smallest of the conventional placeholders.</summary>
    private const double LowestNonPlaceholder = -98;

    /// <summary>Returns the bounds of a number or a date; null if it has no values.</summary>
    public static PlausibleRange? Of(ColumnStatistics statistics, bool isDate)
    {
        if (statistics is not { Minimum: { } lowest, Maximum: { } highest })
            return null;

        // Heavy-tailed data, such as incomes or town sizes, naturally exceeds the earlier range by a lot, and dates advance.
        var range = Math.Max(highest - lowest, double.Epsilon);
        var tail = statistics.StandardDeviation is > 0 and var deviation
            ? range / deviation / UsualDeviations
            : 1;
        var far = Math.Max(
            FarRanges * range * Math.Clamp(tail * tail, 1, FarRanges),
            isDate ? MicrosecondsPerYear : 0
        );

        // A column that was never negative has no lower tail.
        var low =
            lowest >= 0 && statistics.Count >= MinRows && !isDate
                ? Math.Clamp(lowest - range, LowestNonPlaceholder, 0)
                : double.NegativeInfinity;
        return new PlausibleRange { Low = Math.Max(low, lowest - far), High = highest + far };
    }

    /// <summary>Returns the bounds that a model keeps. They are rounded, so that they reveal no row's value. Null for a constant.</summary>
    public static PlausibleRange? ForModel(ColumnStatistics statistics)
    {
        if (
            statistics.Minimum == statistics.Maximum
            || Of(statistics, isDate: false) is not { } exact
        )
            return null;

        var rounded = Round(exact.Low, exact.High);
        return rounded is not null && exact.Low >= LowestNonPlaceholder
            ? rounded with
            {
                Low = Math.Max(rounded.Low, LowestNonPlaceholder),
            }
            : rounded;
    }

    /// <summary>Widens bounds to two digits of their distance; null if that is not finite.</summary>
    public static PlausibleRange? Round(double low, double high)
    {
        var step = Math.Pow(10, Math.Floor(Math.Log10(high - low)) - 1);
        var rounded = new PlausibleRange
        {
            Low = Shorten(Math.Floor(low / step) * step),
            High = Shorten(Math.Ceiling(high / step) * step),
        };
        return double.IsFinite(rounded.High - rounded.Low) ? rounded : null;

        static double Shorten(double value) =>
            double.Parse(
                value.ToString("G15", CultureInfo.InvariantCulture),
                CultureInfo.InvariantCulture
            );
    }
}
