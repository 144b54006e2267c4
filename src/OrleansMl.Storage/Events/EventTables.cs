using System.Data.Common;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Events;

/// <summary>
/// Presents the rows of <c>oml_event</c>, which releases up to 0.8.0 use, as blocks of one event. Each query reads both tables in one
/// snapshot, so it finds an event exactly once while <see cref="EventMigration"/> moves it.
/// </summary>
internal static class EventTables
{
    /// <summary>Returns a SELECT of the blocks of <c>@topic</c>, whose parameters are those of <see cref="Bind"/>.</summary>
    /// <param name="clauses">Applies to each table separately, and may use part, first, count, min_time and max_time.</param>
    public static string Select(string clauses, bool withBodies = false)
    {
        const string NoBytes = "CAST(NULL AS bytea)";
        const string NoText = "CAST(NULL AS text)";
        return $"""
            SELECT * FROM (SELECT * FROM (
                SELECT part, first, count, min_time, max_time, length(body) AS size, head, {(
                withBodies ? "body" : NoBytes
            )} AS body,
                    {NoText} AS event_id, {NoText} AS event_key, {NoText} AS event_type, false AS is_json
                FROM oml_block WHERE stream = @stream) AS blocks {clauses}) AS chosen
            UNION ALL
            SELECT * FROM (SELECT * FROM (
                SELECT part, position AS first, 1 AS count, published_ticks AS min_time, published_ticks AS max_time, length(payload) AS size,
                    {NoBytes} AS head, {(
                withBodies ? "payload" : NoBytes
            )} AS body, event_id, event_key, event_type, is_json
                FROM oml_event WHERE topic = @topic) AS earlier {clauses}) AS chosen
            """;
    }

    public static (string, object?)[] Bind(string topic) =>
        [("topic", topic), ("stream", EventBlocks.StreamOf(topic))];

    /// <summary>Checks whether a topic has a certain event, without reading payloads.</summary>
    public static async Task<bool> AnyAsync(
        DbConnection connection,
        string topic,
        Predicate<EventHead> matches,
        CancellationToken token
    )
    {
        await using var command = connection.CreateCommand(Select(""), Bind(topic));
        await using var rows = await command.ExecuteReaderAsync(token);
        while (await rows.ReadAsync(token))
        {
            if (ReadHeads(rows).Any(head => matches(head)))
                return true;
        }
        return false;
    }

    /// <summary>Returns a block's first position, its number of events, and the bytes of its body if that was selected.</summary>
    public static (long First, int Count, int Bytes) ReadExtent(DbDataReader row) =>
        (row.GetInt64(1), row.GetInt32(2), row.IsDBNull(7) ? 0 : row.GetInt32(5));

    public static IEnumerable<EventHead> ReadHeads(DbDataReader row) =>
        row.IsDBNull(6)
            ?
            [
                new(
                    row.GetInt32(0),
                    row.GetInt64(1),
                    row.GetInt64(3),
                    row.GetInt32(5),
                    row.GetString(10),
                    !row.IsDBNull(9),
                    row.GetBoolean(11)
                ),
            ]
            : EventBlocks.ReadHeads(
                row.GetInt32(0),
                row.GetInt64(1),
                row.GetInt64(3),
                (byte[])row[6]
            );

    /// <inheritdoc cref="EventBlocks.ReadEvents"/>
    public static IEnumerable<LoggedEvent> ReadEvents(DbDataReader row, bool withIds = true) =>
        row.IsDBNull(6)
            ?
            [
                new(
                    row.GetInt32(0),
                    row.GetInt64(1),
                    EventRows.Time(row.GetInt64(3)),
                    new EventMessage
                    {
                        Data = row.GetFieldValue<byte[]>(7),
                        Id = row.GetString(8),
                        Key = row.GetValue(9) as string,
                        Type = row.GetString(10),
                        IsJson = row.GetBoolean(11),
                    }
                ),
            ]
            : EventBlocks.ReadEvents(
                row.GetInt32(0),
                row.GetInt64(1),
                row.GetInt64(3),
                ((byte[])row[6], (byte[])row[7]),
                withIds
            );
}
