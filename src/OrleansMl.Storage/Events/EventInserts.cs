using System.Data.Common;
using System.Runtime.InteropServices;
using Npgsql;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Events;

/// <summary>Writes placed events with one statement per table.</summary>
internal static class EventInserts
{
    // ON CONFLICT searches the index twice. A large insert does without it, at the price of an error in PostgreSQL's log for a duplicate.
    private const int LargeInsert = 250;

    private const string InsertIds =
        "INSERT INTO oml_event_id (topic, event_id, part, position, published_ticks) SELECT @topic, id, part, place, ticks FROM @rows";
    private const string InsertNewIds = $"{InsertIds} WHERE true ON CONFLICT DO NOTHING";

    /// <returns>False if the topic has one of the IDs. The transaction must then be rolled back.</returns>
    public static async Task<bool> TryRunAsync(
        Database database,
        DbConnection connection,
        string topic,
        List<LoggedEvent> events,
        CancellationToken token
    )
    {
        if (events.Count == 0)
            return true;

        var isLarge = events.Count >= LargeInsert && connection is NpgsqlConnection;
        IGrouping<int, LoggedEvent>[] partitions = [.. events.GroupBy(e => e.Partition)];
        try
        {
            var changed = await database.RunBatchAsync(
                connection,
                [
                    AddIds(isLarge ? InsertIds : InsertNewIds, topic, [.. events]),
                    // A partition's events are read together, so they share pages.
                    AddEvents(topic, [.. partitions.SelectMany(partition => partition)]),
                    Advance(topic, partitions),
                ],
                token
            );
            return changed[0] == events.Count;
        }
        catch (PostgresException e)
            when (e is { SqlState: PostgresErrorCodes.UniqueViolation, TableName: "oml_event_id" })
        {
            return false;
        }
    }

    private static SqlStatement AddIds(string sql, string topic, LoggedEvent[] events)
    {
        // Insert in ID order to avoid deadlocks.
        var ids = Array.ConvertAll(events, e => e.Message.Id);
        Array.Sort(ids, events, StringComparer.Ordinal);
        return new(sql, ("topic", topic)) { Rows = [("id", ids), .. Places(events)] };
    }

    private static SqlStatement AddEvents(string topic, LoggedEvent[] events) =>
        new(
            """
            INSERT INTO oml_event (topic, part, position, event_id, event_key, event_type, payload, is_json, published_ticks)
            SELECT @topic, part, place, id, event_key, event_type, payload, is_json, ticks FROM @rows
            """,
            ("topic", topic)
        )
        {
            Rows =
            [
                .. Places(events),
                ("id", Array.ConvertAll(events, e => e.Message.Id)),
                ("event_key", Array.ConvertAll(events, e => e.Message.Key)),
                ("event_type", Array.ConvertAll(events, e => e.Message.Type)),
                ("payload", Array.ConvertAll(events, e => AsArray(e.Message.Data))),
                ("is_json", Array.ConvertAll(events, e => e.Message.IsJson)),
            ],
        };

    private static SqlStatement Advance(string topic, IGrouping<int, LoggedEvent>[] partitions) =>
        new(
            "UPDATE oml_event_partition SET next_position = given.ending, bytes = bytes + given.added FROM @rows WHERE topic = @topic AND part = given.number",
            ("topic", topic)
        )
        {
            Rows =
            [
                ("number", Array.ConvertAll(partitions, each => each.Key)),
                ("ending", Array.ConvertAll(partitions, each => each.Last().Position + 1)),
                ("added", Array.ConvertAll(partitions, SumPayloads)),
            ],
        };

    private static long SumPayloads(IEnumerable<LoggedEvent> events) =>
        events.Sum(e => (long)e.Message.Data.Length);

    private static (string Name, Array Values)[] Places(LoggedEvent[] events) =>
        [
            ("part", Array.ConvertAll(events, e => e.Partition)),
            ("place", Array.ConvertAll(events, e => e.Position)),
            ("ticks", Array.ConvertAll(events, e => e.PublishedAt.UtcTicks)),
        ];

    private static byte[] AsArray(ReadOnlyMemory<byte> data) =>
        MemoryMarshal.TryGetArray(data, out var segment) && segment.Array!.Length == data.Length
            ? segment.Array
            : data.ToArray();
}
