using System.Data.Common;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Events;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Erasure;

/// <summary>Finds and deletes a topic's events that concern erased values. The other events keep their positions.</summary>
internal sealed class EventSearch(Database database, EventRows rows, string topic)
{
    private const int EventsPerTransaction = 500;
    private const string AtPosition = "topic = @topic AND part = @part AND position = @position";

    public Task ReadAsync(Action<LoggedEvent> read, CancellationToken cancellationToken) =>
        database.ScanAsync(
            $"SELECT {EventRows.Columns} FROM oml_event WHERE topic = @topic UNION ALL SELECT {EventRows.Columns} FROM oml_event_dead WHERE topic = @topic",
            row => read(EventRows.Read(row)),
            cancellationToken,
            ("topic", topic)
        );

    public async Task<DatabaseFinding?> FindAsync(
        ITopicFilter filter,
        CancellationToken cancellationToken
    )
    {
        HashSet<EventPosition> found = [];
        await ReadAsync(
            logged =>
            {
                if (filter.Removes(logged))
                    found.Add(new(logged.Partition, logged.Position));
            },
            cancellationToken
        );

        var learners = new LearnerKeySearch(database, topic);
        var keys = (await learners.FindAsync(filter, cancellationToken)).Count;
        if (found.Count + keys == 0)
            return null;

        var detail = Plurals.Count(found.Count, "event");
        return new(
            new(
                "topic",
                topic,
                keys == 0 ? detail : $"{detail}, {Plurals.Count(keys, "learned key")}"
            ),
            async token =>
            {
                await DeleteAsync(found, token);
                await learners.DeleteAsync(filter, token);
            }
        );
    }

    private async Task DeleteAsync(
        HashSet<EventPosition> events,
        CancellationToken cancellationToken
    )
    {
        foreach (var batch in events.Chunk(EventsPerTransaction))
            await database.TransactAsync(
                "erase events",
                (connection, token) => DeleteAsync(connection, batch, token),
                cancellationToken
            );
    }

    private async Task<int> DeleteAsync(
        DbConnection connection,
        EventPosition[] events,
        CancellationToken cancellationToken
    )
    {
        await rows.LockAllAsync(connection, topic, cancellationToken);
        foreach (var (partition, position) in events)
            await connection.RunAsync(
                $"""
                UPDATE oml_event_partition SET bytes = bytes - coalesce((SELECT length(payload) FROM oml_event WHERE {AtPosition}), 0)
                WHERE topic IN (@topic, '~' || @topic) AND part = @part;
                DELETE FROM oml_event_id WHERE topic = @topic AND event_id = (SELECT event_id FROM oml_event WHERE {AtPosition});
                DELETE FROM oml_event WHERE {AtPosition};
                DELETE FROM oml_event_dead WHERE {AtPosition}
                """,
                cancellationToken,
                ("topic", topic),
                ("part", partition),
                ("position", position)
            );
        return events.Length;
    }
}
