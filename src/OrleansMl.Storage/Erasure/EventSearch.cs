using System.Data.Common;
using OrleansMl.Contracts.Serving.Events;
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

    public async Task ReadAsync(Action<LoggedEvent> read, CancellationToken cancellationToken)
    {
        await database.ScanAsync(
            EventTables.Select("", withBodies: true),
            row => EventTables.ReadEvents(row).ToList().ForEach(read),
            cancellationToken,
            EventTables.Bind(topic)
        );
        await database.ScanAsync(
            $"SELECT {EventRows.Columns} FROM oml_event_dead WHERE topic = @topic",
            row => read(EventRows.Read(row)),
            cancellationToken,
            ("topic", topic)
        );
    }

    public async Task<DatabaseFinding?> FindAsync(
        ITopicFilter filter,
        IEnumerable<ILearnedKeys> learned,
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

        var keys = 0;
        foreach (var store in learned)
            keys += await store.CountAsync(topic, filter, cancellationToken);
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
                foreach (var store in learned)
                    await store.DeleteAsync(topic, filter, token);
            }
        );
    }

    private async Task DeleteAsync(
        HashSet<EventPosition> events,
        CancellationToken cancellationToken
    )
    {
        var windows = events
            .GroupBy(each => (each.Partition, each.Position / EventsPerTransaction))
            .Select(window =>
                (window.Key.Partition, Positions: window.Select(each => each.Position).ToHashSet())
            );
        foreach (var (partition, positions) in windows)
            await database.TransactAsync(
                "erase events",
                (connection, token) => DeleteAsync(connection, partition, positions, token),
                cancellationToken
            );
    }

    private async Task<int> DeleteAsync(
        DbConnection connection,
        int partition,
        HashSet<long> positions,
        CancellationToken token
    )
    {
        await rows.LockAllAsync(connection, topic, token);
        var stored = new PartitionEvents(connection, topic, partition);
        var from = positions.Min();
        var end = positions.Max() + 1;
        while (
            await stored.ReadAsync(from, end, EventsPerTransaction, token) is [.., var last] page
        )
        {
            var erased = page.FindAll(each => positions.Contains(each.Position));
            await ForgetAsync(
                connection,
                partition,
                erased.ConvertAll(each => each.Message),
                token
            );
            from = last.Position + 1;
        }

        foreach (var first in positions.Where(position => !positions.Contains(position - 1)))
        {
            var beyond = first + 1;
            while (positions.Contains(beyond))
                beyond++;
            await stored.RemoveAsync(database, first, beyond, token);
        }

        return await connection.RunManyAsync(
            "DELETE FROM oml_event_dead WHERE topic = @topic AND part = @part AND position = @position",
            [
                .. positions.Select(
                    (string, object?)[] (position) =>
                        [("topic", topic), ("part", partition), ("position", position)]
                ),
            ],
            token
        );
    }

    private async Task ForgetAsync(
        DbConnection connection,
        int partition,
        List<EventMessage> erased,
        CancellationToken token
    )
    {
        await connection.RunAsync(
            "UPDATE oml_event_partition SET bytes = bytes - @bytes WHERE topic IN (@topic, '~' || @topic) AND part = @part",
            token,
            ("topic", topic),
            ("part", partition),
            ("bytes", erased.Sum(message => (long)message.Data.Length))
        );
        await connection.RunManyAsync(
            "DELETE FROM oml_event_id WHERE topic = @topic AND event_id = @id",
            [
                .. erased.Select(
                    (string, object?)[] (message) => [("topic", topic), ("id", message.Id)]
                ),
            ],
            token
        );
    }
}
