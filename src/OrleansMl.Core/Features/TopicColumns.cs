using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Events;

namespace OrleansMl.Core.Features;

/// <summary>Converts a topic's events to the columns of a view's table.</summary>
/// <param name="rows">The events' data.</param>
/// <param name="reader">Counts the values that do not fit.</param>
/// <param name="table">The table that the events are added to; null if they are its first rows.</param>
public sealed class TopicColumns(
    IReadOnlyList<LoggedEvent> events,
    IReadOnlyList<JsonDocument> rows,
    JsonColumns reader,
    FeatureViewDocument view,
    DatasetManifest? table
)
{
    // A consistent view serves an event before its time, so a mistyped year would keep it the newest permanently.
    private static readonly TimeSpan MaxLead = TimeSpan.FromDays(366);

    public ColumnBatch Read(DatasetColumn column)
    {
        ArgumentNullException.ThrowIfNull(column);
        var isEventTime = column.Name == view.Time;
        if (isEventTime && (view.HasHistory || view.Consistent is true))
            return ReadTimes(column, fillsMissing: view.Consistent is true);

        // A backfill can state in each event when it was first published.
        if (column.Name == FeatureColumns.Published)
            return ReadTimes(column, fillsMissing: true);

        var values = reader.Read(column, rows);
        if (view.HasHistory && values.Texts is { } ids && TopicSchema.Identifies(view, column.Name))
            RemoveCompoundIds(column, ids);

        return values;
    }

    private void RemoveCompoundIds(DatasetColumn column, string?[] ids)
    {
        for (var row = 0; row < ids.Length; row++)
        {
            if (
                Find(column, row) is
                { ValueKind: JsonValueKind.Array or JsonValueKind.Object } value
            )
            {
                reader.CountUnreadable(column, value);
                ids[row] = null;
            }
        }
    }

    /// <summary>Reads dates and Unix times of any unit in the unit of the column.</summary>
    private ColumnBatch ReadTimes(DatasetColumn column, bool fillsMissing)
    {
        var unitsPerSecond = EventTimes.FindUnitsPerSecond(table, column);
        var unitsPerMicrosecond = unitsPerSecond / TimeSpan.MicrosecondsPerSecond;
        var newest = EventTimes.FindNewest(table, column) is > 0 and < long.MaxValue and var largest
            ? ToMicroseconds(column, (decimal)largest)
            : null;
        var values = ColumnBatch.Of(column.Kind, rows.Count);
        for (var row = 0; row < rows.Count; row++)
        {
            var published = events[row].PublishedAt.UtcDateTime;
            var value = Find(column, row);
            var time = ToTime(column, JsonColumns.Text(value), unitsPerMicrosecond);
            var latest = DatasetDates.Of(published + MaxLead);
            // A table that is itself ahead of the clock, as in a simulation, has no such limit.
            if (
                view.Consistent is true
                && ToMicroseconds(column, time) > latest
                && !(newest > latest)
            )
                time = null;

            if (time is null)
                reader.CountUnreadable(column, value);
            if (fillsMissing)
                time ??= DatasetDates.Of(published) * unitsPerMicrosecond;

            if (time is not { } known)
                values.SetMissing(row);
            else if (values.Numbers is { } numbers)
                numbers[row] = (double)known;
            else
                values.Integers![row] = (long)known;
        }

        return values;
    }

    private static decimal? ToMicroseconds(DatasetColumn column, decimal? time) =>
        time is { } number && column.Kind is not ColumnKind.Date
            ? EventTimes.FromNumber(number)
            : time;

    private static decimal? ToTime(DatasetColumn column, string? text, decimal unitsPerMicrosecond)
    {
        if (text is null)
            return null;

        var isNumber = decimal.TryParse(
            text,
            NumberStyles.Float,
            CultureInfo.InvariantCulture,
            out var number
        );
        if (column.Kind is ColumnKind.Date || !isNumber)
            return EventTimes.Parse(text) * unitsPerMicrosecond;

        // A number that is no Unix time is a step or the digits of a date, and has no unit.
        return EventTimes.FindUnitsPerSecond(number) is { } units
                ? number * (unitsPerMicrosecond * TimeSpan.MicrosecondsPerSecond / units)
            : EventTimes.FromNumber(number) is null ? null
            : number;
    }

    private JsonElement? Find(DatasetColumn column, int row) =>
        JsonColumns.Find(rows[row], column.Name);
}
