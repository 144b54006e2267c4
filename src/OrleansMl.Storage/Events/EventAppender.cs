using System.Collections.Concurrent;
using System.Data.Common;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Events;

/// <summary>
/// Appends events in the caller's transaction, both for publishers and for consumers' output. Other appends to the same partitions block
/// until it ends. Thread-safe.
/// </summary>
internal sealed class EventAppender(Database database, TimeProvider time)
{
    // Duplicates are rare, and come in runs. So IDs are looked up only for this long after one, and otherwise left to the primary key.
    private static readonly TimeSpan LookUpFor = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, long> _lastDuplicates = new();

    /// <summary>Appends one caller's events.</summary>
    /// <exception cref="EventIdRaceException">Retry the transaction.</exception>
    public async Task<IReadOnlyList<EventReceipt>> AppendAsync(
        DbConnection connection,
        string topic,
        IReadOnlyList<EventMessage> events,
        CancellationToken token
    ) => (await AppendGroupAsync(connection, topic, [events], token))[0].GetReceiptsOrThrow();

    /// <summary>Appends the events of several callers in their order, and accepts or rejects each caller separately.</summary>
    /// <exception cref="EventIdRaceException">Retry the transaction.</exception>
    public async Task<AppendRequest[]> AppendGroupAsync(
        DbConnection connection,
        string topic,
        IReadOnlyList<IReadOnlyList<EventMessage>> batches,
        CancellationToken token
    )
    {
        var (spec, learner, hasBlocks) = await ReadTopicAsync(connection, topic, token);
        AppendRequest[] requests = [.. batches.Select(each => Check(topic, spec, learner, each))];
        var valid = Array.FindAll(requests, request => request.Rejection is null);
        if (valid.Length == 0)
            return requests;

        var tail = await LockAsync(connection, topic, spec, valid, token);

        // A full topic still acknowledges a repeated request.
        if (tail.MayFillUp || ExpectsDuplicates(topic))
            await FindKnownAsync(connection, topic, valid, tail, token);

        var now = time.GetUtcNow();
        foreach (var request in valid)
            tail.Place(request, now);

        if (
            !await EventInserts.TryRunAsync(
                database,
                connection,
                topic,
                tail.Appended,
                asRows: !hasBlocks,
                token
            )
        )
        {
            _lastDuplicates[topic] = time.GetTimestamp();
            throw new EventIdRaceException();
        }
        return requests;
    }

    private static AppendRequest Check(
        string topic,
        TopicSpec spec,
        Lazy<LearnerSpec>? learner,
        IReadOnlyList<EventMessage> events
    )
    {
        try
        {
            EventChecks.Events(topic, events, spec.MaxEventBytes);
        }
        catch (InvalidInputException e)
        {
            return new AppendRequest(events) { Rejection = e };
        }

        // A learner needs all events of a key in one partition, so an event without a key gets that of its payload.
        if (learner is not null && events.Any(message => message.Key is null))
            events =
            [
                .. events.Select(each => EventKeys.WithKey(each, learner.Value.Online.PerKey)),
            ];

        return new AppendRequest(events)
        {
            Partitions = [.. events.Select(each => EventPartitions.Of(each, spec.Partitions))],
        };
    }

    private async Task<(TopicSpec Spec, Lazy<LearnerSpec>? Learner, bool HasBlocks)> ReadTopicAsync(
        DbConnection connection,
        string topic,
        CancellationToken token
    )
    {
        // The number of the blocks' migration is negative until the upgrade is finished. IClusterUpgrade would need a second connection.
        var select = new SqlStatement(
            """
            SELECT spec, (SELECT learner FROM oml_event_group WHERE topic = @topic AND learner IS NOT NULL ORDER BY grp LIMIT 1),
                EXISTS (SELECT 1 FROM oml_migration WHERE version = 127)
            FROM oml_topic WHERE topic = @topic AND topic NOT LIKE '~%'
            """,
            ("topic", topic)
        );
        var found = await database.QueryAsync(
            connection,
            select,
            row => (row.GetString(0), row.GetValue(1) as string, row.GetBoolean(2)),
            token
        );
        if (found is not [var (spec, learner, hasBlocks)])
            throw EventRows.NotFound(topic);

        return (
            DatabaseText.Parse<TopicSpec>(spec),
            learner is null ? null : new(() => DatabaseText.Parse<LearnerSpec>(learner)),
            hasBlocks
        );
    }

    private async Task<AppendTail> LockAsync(
        DbConnection connection,
        string topic,
        TopicSpec spec,
        AppendRequest[] requests,
        CancellationToken token
    )
    {
        var tail = new AppendTail(topic, spec, requests.Sum(request => request.Events.Count));

        // A topic has at most 64 partitions, so each is one bit.
        var wanted = 0L;
        foreach (var partition in requests.SelectMany(request => request.Partitions))
            wanted |= 1L << partition;

        // Lock partitions in a fixed order to avoid deadlocks.
        var partitions = new SqlStatement(
            database.LockRow(
                "SELECT part, next_position FROM oml_event_partition WHERE topic = @topic AND ((@wanted >> part) & 1) = 1 ORDER BY part"
            ),
            ("topic", topic),
            ("wanted", wanted)
        )
        {
            OnRow = row => tail.Next.Add(row.GetInt32(0), row.GetInt64(1)),
        };
        var backlog = new SqlStatement(
            "SELECT c.grp, CAST(sum(p.next_position - c.position) AS bigint) AS lag FROM oml_event_cursor c JOIN oml_event_partition p ON p.topic = c.topic AND p.part = c.part WHERE c.topic = @topic GROUP BY c.grp ORDER BY lag DESC LIMIT 1",
            ("topic", topic)
        )
        {
            OnRow = row => tail.Slowest = (row.GetString(0), row.GetInt64(1)),
        };
        await database.RunBatchAsync(connection, [partitions, backlog], token);

        // The topic may have been deleted since its specification was read.
        return tail.Next.Count == long.PopCount(wanted) ? tail : throw EventRows.NotFound(topic);
    }

    private bool ExpectsDuplicates(string topic) =>
        _lastDuplicates.TryGetValue(topic, out var last) && time.GetElapsedTime(last) < LookUpFor;

    private async Task FindKnownAsync(
        DbConnection connection,
        string topic,
        AppendRequest[] requests,
        AppendTail tail,
        CancellationToken token
    )
    {
        string[] ids = [.. requests.SelectMany(request => request.Events, (_, each) => each.Id)];

        // Only the primary key has this order. Given an equality, PostgreSQL scans all IDs of a topic that it believes to be small.
        var find = new SqlStatement(
            """
            SELECT given.id, (
                SELECT CASE WHEN topic = @topic AND event_id = given.id THEN part || '-' || position END
                FROM oml_event_id WHERE (topic, event_id) >= (@topic, given.id) ORDER BY topic, event_id LIMIT 1
            )
            FROM @rows
            """,
            ("topic", topic)
        )
        {
            Rows = [("id", ids)],
            IsPlannedEachTime = true,
            OnRow = row =>
            {
                if (!row.IsDBNull(1))
                    tail.Known[row.GetString(0)] = EventPosition.Parse(row.GetString(1));
            },
        };
        await database.RunBatchAsync(connection, [find], token);
        if (tail.Known.Count > 0)
            _lastDuplicates[topic] = time.GetTimestamp();
    }
}
