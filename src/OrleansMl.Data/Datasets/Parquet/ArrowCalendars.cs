using System.Globalization;
using Apache.Arrow.Types;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Calendars;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>Reads time zones and pandas periods, which only the Arrow schema in a file's metadata records.</summary>
internal static class ArrowCalendars
{
    private const int EpochYear = 1970;

    /// <summary>Week 0 begins on Monday, 22 December 1969.</summary>
    private const int DayOfFirstWeek = -10;

    /// <summary>Returns the columns with their time zones, and with periods as the text that pandas prints.</summary>
    public static List<ParquetColumn> Apply(string path, List<ParquetColumn> columns)
    {
        if (!columns.Exists(MayBeTime))
            return columns;

        using var reader = new ParquetSharp.Arrow.FileReader(path);
        var fields = reader.SchemaManifest;
        return
        [
            .. columns.Select(column =>
                MayBeTime(column)
                    ? Describe(column, fields.GetColumnField(column.Ordinal).Field)
                    : column
            ),
        ];
    }

    private static bool MayBeTime(ParquetColumn column) =>
        (column.Column.Kind, column.Type.Coding)
            is
                (ColumnKind.Date, ParquetCoding.Timestamp)
                or
                (ColumnKind.Integer, ParquetCoding.Plain);

    private static ParquetColumn Describe(ParquetColumn column, Apache.Arrow.Field field)
    {
        if (
            field.DataType
                is TimestampType { Timezone: [_, ..] and not ("UTC" or "+00:00") and var zone }
            && LocalClock.Exists(zone)
        )
            return column with { Column = column.Column with { TimeZone = zone } };

        // The extension's metadata is {"freq": "M"}.
        return
            field.Metadata?.GetValueOrDefault("ARROW:extension:name") is "pandas.period"
            && field.Metadata.GetValueOrDefault("ARROW:extension:metadata")?.Split('"')
                is [_, "freq", _, var frequency, _]
            && FindWriter(frequency) is { } write
            ? column with
            {
                Column = column.Column with { Kind = ColumnKind.Text },
                WritePeriod = write,
            }
            : column;
    }

    private static Func<long, string>? FindWriter(string frequency) =>
        frequency switch
        {
            "D" => WriteDay,
            "W-SUN" => week =>
                $"{WriteDay(DayOfFirstWeek + (7 * week))}/{WriteDay(DayOfFirstWeek + (7 * week) + 6)}",
            "M" => month => WriteInYear(month, 12, "-00"),
            ['Q', '-', ..] => quarter => WriteInYear(quarter, 4, "Q#"),
            ['Y' or 'A', '-', ..] => year => Invariant($"{EpochYear + year}"),
            _ => null,
        };

    private static string WriteDay(long day) =>
        DatasetDates.Format(day * TimeSpan.MicrosecondsPerDay);

    private static string WriteInYear(long ordinal, int perYear, string format)
    {
        var (year, period) = Math.DivRem(ordinal + (EpochYear * perYear), perYear);
        return Invariant($"{year}{(period + 1).ToString(format, CultureInfo.InvariantCulture)}");
    }
}
