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
    ) => [.. schema.Select(new TopicColumns(events, Rows, reader, view, table).Read)];

    public void Dispose()
    {
        foreach (var row in Rows)
            row.Dispose();
    }
}
