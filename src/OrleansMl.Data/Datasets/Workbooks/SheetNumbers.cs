using System.Globalization;
using OrleansMl.Core.Datasets;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Workbooks;

/// <summary>Renders numeric cells as numbers, dates or times according to their format.</summary>
/// <param name="from1904">Whether days count from 1904, as in workbooks of older Macs.</param>
internal sealed class SheetNumbers(SheetFormats formats, bool from1904)
{
    private const double DaysTo1904 = 1_462;
    private const double MillisecondsPerDay = 86_400_000;

    // Excel includes the nonexistent 29 February 1900, so earlier dates are offset by one day.
    private const double FirstOfMarch1900 = 61;
    private const double Days = 2_958_466;

    private static readonly DateTime Zero = new(1899, 12, 30);

    public SheetCell Of(double value, int style)
    {
        var format = formats[style];
        if (format == SheetFormat.Number || value < 0 || value >= Days)
            return new SheetCell(value.ToString("R", CultureInfo.InvariantCulture), IsNumber: true);
        // Round to milliseconds, since fractional days in a double are inexact.
        var milliseconds = Math.Round(value * MillisecondsPerDay);
        if (format == SheetFormat.Duration || (format == SheetFormat.Time && value < 1))
        {
            var time = TimeSpan.FromMilliseconds(milliseconds);
            return new SheetCell(
                Invariant(
                    $"{(long)time.TotalHours:00}:{time.Minutes:00}:{time.Seconds:00}{(time.Milliseconds == 0 ? "" : Invariant($".{time.Milliseconds:000}"))}"
                )
            );
        }
        var offset =
            from1904 ? DaysTo1904
            : value < FirstOfMarch1900 ? 1
            : 0;
        var date = Zero.AddMilliseconds(milliseconds + (offset * MillisecondsPerDay));
        return new SheetCell(DatasetDates.Format(DatasetDates.Of(date)));
    }
}
