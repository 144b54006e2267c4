using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets;

/// <summary>Reads timestamps in the forms that producers of JSON events use.</summary>
public static class EventTimes
{
    // 1980 to 2200 in seconds. The range spans less than a factor of 1,000, so a number fits at most one unit, and 20250401 fits none.
    private const decimal EarliestUnixTime = 315_532_800;
    private const decimal LatestUnixTime = 7_258_118_400;

    private const decimal EarliestDigits = 1980_01_01_00_00;

    // The years 1 to 9999.
    private const decimal MinSeconds = -62_135_596_800;
    private const decimal MaxSeconds = 253_402_300_800;

    private static readonly decimal[] UnitsPerSecond = [1, 1_000, 1_000_000, 1_000_000_000];

    // From 1980 to 2199, no number of these lengths is a Unix time.
    private static readonly string[] DigitFormats =
    [
        "yyyyMMddHHmm",
        "yyyyMMddHHmmss",
        "yyyyMMddHHmmssfff",
    ];

    /// <summary>Parses ISO 8601, a Unix time in seconds, milliseconds, microseconds or nanoseconds, or digits such as 20261218194426; null: the text is none of these.</summary>
    /// <returns>Microseconds since 1970.</returns>
    public static long? Parse(string text)
    {
        if (DatasetDates.TryParse(text, out var time))
            return time;
        if (!decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var unix))
            return null;

        return FromTimestamp(unix);
    }

    /// <summary>Reads a Unix time, or the digits of a date with its time. Another number counts as seconds, which keeps the order of steps; null: it is too large for that.</summary>
    public static long? FromNumber(decimal number) =>
        FromTimestamp(number)
        ?? (number is > MinSeconds and < MaxSeconds ? ToMicroseconds(number, 1) : null);

    /// <summary>Returns a column of dates or numbers as dates; see <see cref="FromNumber"/>.</summary>
    public static ColumnBatch ToDates(DatasetColumn column, ColumnBatch values)
    {
        if (column.Kind is ColumnKind.Date)
            return values;

        var dates = ColumnBatch.Of(
            ColumnKind.Date,
            values.Numbers?.Length ?? values.Integers!.Length
        );
        for (var row = 0; row < dates.Integers!.Length; row++)
        {
            decimal? number = values.Numbers is { } numbers
                ? (
                    Math.Abs(numbers[row]) < long.MaxValue
                        ? DecimalDigits.ToDecimal(numbers[row])
                        : null
                )
                : (values.Missing?[row] == true ? null : values.Integers![row]);
            if (number is { } unix && FromNumber(unix) is { } time)
                dates.Integers[row] = time;
            else
                dates.SetMissing(row);
        }

        return dates;
    }

    /// <summary>Returns the unit of a table's column of times. Dates are microseconds.</summary>
    public static decimal FindUnitsPerSecond(DatasetManifest? table, DatasetColumn column)
    {
        if (column.Kind is ColumnKind.Date)
            return TimeSpan.MicrosecondsPerSecond;

        var newest = FindNewest(table, column);
        return newest is > 0 and < long.MaxValue
            ? FindUnitsPerSecond(DecimalDigits.ToDecimal(newest.Value)) ?? 1
            : 1;
    }

    /// <summary>Returns the largest value of a table's column of times, in its unit.</summary>
    public static double? FindNewest(DatasetManifest? table, DatasetColumn column) =>
        table
            ?.Statistics.SelectMany(split => split.Columns)
            .Where(statistics => statistics.Column == column.Name)
            .Max(statistics => statistics.Maximum);

    /// <summary>Returns the unit of a Unix time; null if the number is none.</summary>
    public static decimal? FindUnitsPerSecond(decimal unix)
    {
        foreach (var units in UnitsPerSecond)
        {
            if (unix >= EarliestUnixTime * units && unix < LatestUnixTime * units)
                return units;
        }

        return null;
    }

    private static long? FromTimestamp(decimal number) =>
        FindUnitsPerSecond(number) is { } units ? ToMicroseconds(number, units)
        : number >= EarliestDigits
        && DateTime.TryParseExact(
            number.ToString("0.#", CultureInfo.InvariantCulture),
            DigitFormats,
            CultureInfo.InvariantCulture,
            DateTimeStyles.None,
            out var date
        )
        && date.Year is >= 1980 and < 2200
            ? DatasetDates.Of(date)
        : null;

    private static long ToMicroseconds(decimal time, decimal unitsPerSecond) =>
        (long)(time * (TimeSpan.MicrosecondsPerSecond / unitsPerSecond));
}
