using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Events;
using OrleansMl.Core.Features;

namespace OrleansMl.Services.Features.Topics;

/// <summary>A topic's events with their data parsed as JSON.</summary>
internal sealed class ParsedEvents(IReadOnlyList<LoggedEvent> events) : IDisposable
{
    /// <summary>Each event's data; JSON null where it is not JSON.</summary>
    public IReadOnlyList<JsonDocument> Rows { get; } =
    [.. events.Select(logged => JsonColumns.Parse(logged.Message.Data))];

    /// <summary>Converts the events to columns; <paramref name="reader"/> counts the values that do not fit.</summary>
    /// <param name="table">The table that the events are added to; null if they are its first rows.</param>
    public IReadOnlyList<ColumnBatch> ToColumns(
        IReadOnlyList<DatasetColumn> schema,
        JsonColumns reader,
        FeatureViewDocument view,
        DatasetManifest? table
    ) =>
        [
            .. schema.Select(column =>
            {
                var values = reader.Read(column, Rows);
                if (
                    column.Name == FeatureColumns.Published
                    || (view.Consistent is true && column.Name == view.Time)
                )
                    FillPublicationTimes(values, EventTimes.FindUnitsPerSecond(table, column));
                return values;
            }),
        ];

    public void Dispose()
    {
        foreach (var row in Rows)
            row.Dispose();
    }

    // A backfill can state in each event when it was first published.
    private void FillPublicationTimes(ColumnBatch values, decimal unitsPerSecond)
    {
        for (var row = 0; row < events.Count; row++)
        {
            if (values.Numbers is { } numbers ? !double.IsNaN(numbers[row]) : !values.Missing![row])
                continue;

            var time =
                DatasetDates.Of(events[row].PublishedAt.UtcDateTime)
                * unitsPerSecond
                / TimeSpan.MicrosecondsPerSecond;
            if (values.Numbers is not null)
            {
                values.Numbers[row] = (double)time;
                continue;
            }

            values.Integers![row] = (long)time;
            values.Missing![row] = false;
        }
    }
}
