using OrleansMl.Storage.Blocks;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Events;

/// <summary>Moves events from their rows into blocks. They keep their positions and times, so offsets, cursors and IDs stay valid.</summary>
internal sealed class EventMigration(Database database, EventRows rows) : IRowMigration
{
    // Bounds how long a transaction blocks the topic's publishers.
    private const int MaxMoved = 16 * EventBlocks.MaxEvents;

    public async Task<bool> MoveSomeAsync(CancellationToken cancellationToken)
    {
        var oldest = await database.QueryAsync(
            "find events to move",
            "SELECT topic, part, position FROM oml_event ORDER BY topic, part, position LIMIT 1",
            row => (row.GetString(0), row.GetInt32(1), row.GetInt64(2)),
            cancellationToken
        );
        if (oldest is not [var (topic, partition, from)])
            return false;

        return await database.TransactAsync(
            "move events into blocks",
            async (connection, token) =>
            {
                // The events are read under the lock, so that none returns that was erased or trimmed meanwhile.
                await rows.LockAllAsync(connection, topic, token);
                var stored = new PartitionEvents(connection, topic, partition);
                var events = await stored.ReadAsync(from, from + MaxMoved, MaxMoved, token);
                if (events.Count > 0)
                    await stored.ReplaceAsync(
                        database,
                        (from, events[^1].Position + 1),
                        events,
                        token
                    );
                return true;
            },
            cancellationToken
        );
    }
}
