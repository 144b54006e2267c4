using System.Data.Common;
using Npgsql;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Blocks;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Events;

/// <summary>Writes placed events with one statement per table.</summary>
internal static class EventInserts
{
    // COPY takes more round trips, and leaves an error in PostgreSQL's log for a duplicate.
    private const int MinCopied = 250;

    /// <param name="asRows">Whether silos of release 0.8.0, which cannot read blocks, may still run.</param>
    /// <returns>False if the topic has one of the IDs. The transaction must then be rolled back.</returns>
    public static async Task<bool> TryRunAsync(
        Database database,
        DbConnection connection,
        string topic,
        List<LoggedEvent> events,
        bool asRows,
        CancellationToken token
    )
    {
        if (events.Count == 0)
            return true;

        IGrouping<int, LoggedEvent>[] partitions = [.. events.GroupBy(e => e.Partition)];
        LoggedEvent[] byPartition = [.. partitions.SelectMany(partition => partition)];

        // IDs are inserted in their order, to avoid deadlocks. Their times stay ascending, which is cheaper for the index by age, and
        // differs from their events' times by milliseconds.
        LoggedEvent[] byId = [.. events];
        var ticks = Array.ConvertAll(byId, e => e.PublishedAt.UtcTicks);
        Array.Sort(Array.ConvertAll(byId, e => e.Message.Id), byId, StringComparer.Ordinal);

        var add = asRows
            ? AddRows(topic, byPartition)
            : BlockTable.Write(EventBlocks.StreamOf(topic), EventBlocks.Pack(byPartition));
        var advance = Advance(topic, partitions);
        if (events.Count < MinCopied || connection is not NpgsqlConnection server)
        {
            SqlStatement[] all = [AddIds(topic, byId, ticks), add, advance];
            return (await database.RunBatchAsync(connection, all, token))[0] == events.Count;
        }

        if (!await EventCopy.TryAddIdsAsync(server, topic, byId, ticks, token))
            return false;
        await database.RunBatchAsync(connection, [add, advance], token);
        return true;
    }

    private static SqlStatement AddIds(string topic, LoggedEvent[] events, long[] ticks) =>
        new(
            "INSERT INTO oml_event_id (topic, event_id, part, position, published_ticks) SELECT @topic, id, part, place, ticks FROM @rows WHERE true ON CONFLICT DO NOTHING",
            ("topic", topic)
        )
        {
            Rows = [.. Places(events), ("ticks", ticks)],
        };

    private static SqlStatement AddRows(string topic, LoggedEvent[] events) =>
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
                ("ticks", Array.ConvertAll(events, e => e.PublishedAt.UtcTicks)),
                ("event_key", Array.ConvertAll(events, e => e.Message.Key)),
                ("event_type", Array.ConvertAll(events, e => e.Message.Type)),
                ("payload", Array.ConvertAll(events, e => e.Message.Data.ToArray())),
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
            ("id", Array.ConvertAll(events, e => e.Message.Id)),
        ];
}
