using System.Globalization;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Datasets.Export;

/// <summary>Chooses the shortest exact ISO format for each date column. A column has one format, because pandas does not parse mixed ones.</summary>
internal sealed class CsvDateFormats
{
    private static readonly (long Microseconds, string Format)[] Precisions =
    [
        (TimeSpan.MicrosecondsPerDay, "yyyy-MM-dd"),
        (TimeSpan.MicrosecondsPerSecond, "yyyy-MM-dd HH:mm:ss"),
        (1, "yyyy-MM-dd HH:mm:ss.ffffff"),
    ];

    private readonly Dictionary<string, int> _precisions = [];

    public void Add(string column, long[] values)
    {
        var precision = _precisions.GetValueOrDefault(column);
        foreach (var value in values)
        {
            while (value % Precisions[precision].Microseconds != 0)
                precision++;
        }
        _precisions[column] = precision;
    }

    public string Format(string column, long value)
    {
        if (value < DatasetDates.Earliest || value > DatasetDates.Latest)
            return DatasetDates.Format(value);

        return DateTime
            .UnixEpoch.AddTicks(value * TimeSpan.TicksPerMicrosecond)
            .ToString(Precisions[_precisions[column]].Format, CultureInfo.InvariantCulture);
    }
}
