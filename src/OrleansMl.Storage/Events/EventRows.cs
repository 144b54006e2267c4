using System.Data.Common;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Events;

/// <summary>Reads and appends events in the caller's transaction. Used both for publishing and for committing consumer output.</summary>
internal sealed class EventRows(Database database, TimeProvider time)
{
    /// <summary>Maximum payload bytes per read. A full page of the largest events would exhaust memory.</summary>
    public const int MaxReadBytes = 8 << 20;

    /// <summary>The columns that <see cref="Read"/> expects, starting at ordinal 0.</summary>
    public const string Columns =
        "part, position, published_ticks, event_id, event_key, event_type, payload, is_json";

    public static LoggedEvent Read(DbDataReader row) =>
        new(
            row.GetInt32(0),
            row.GetInt64(1),
            Time(row.GetInt64(2)),
            new EventMessage
            {
                Id = row.GetString(3),
                Key = row.IsDBNull(4) ? null : row.GetString(4),
                Type = row.GetString(5),
                Data = row.GetFieldValue<byte[]>(6),
                IsJson = row.GetBoolean(7),
            }
        );

    public static DateTimeOffset Time(long ticks) => new(ticks, TimeSpan.Zero);

    public static async Task<TopicSpec> SpecAsync(
        DbConnection connection,
        string topic,
        CancellationToken token
    ) =>
        await connection.ScalarAsync(
            "SELECT spec FROM oml_topic WHERE topic = @topic AND topic NOT LIKE '~%'",
            token,
            ("topic", topic)
        )
            is string spec
            ? DatabaseText.Parse<TopicSpec>(spec)
            : throw NotFound(topic);

    public static NotFoundException NotFound(string topic) =>
        new($"Topic '{topic}' was not found. Create it with PUT /api/v1/topics/{topic}.");

    /// <summary>Reads a partition's events starting at a position.</summary>
    public static Task<List<LoggedEvent>> PageAsync(
        DbConnection connection,
        string topic,
        int partition,
        long from,
        int max,
        CancellationToken token
    ) =>
        connection.QueryAsync(
            $"""
            SELECT {Columns}
            FROM (
                SELECT {Columns}, sum(length(payload)) OVER (ORDER BY position) - length(payload) AS ahead
                FROM (
                    SELECT {Columns} FROM oml_event
                    WHERE topic = @topic AND part = @part AND position >= @position
                    ORDER BY position LIMIT @max
                ) AS page
            ) AS measured
            WHERE ahead < @bytes
            ORDER BY position
            """,
            Read,
            token,
            ("topic", topic),
            ("part", partition),
            ("position", from),
            ("max", max),
            ("bytes", (long)MaxReadBytes)
        );

    /// <summary>Appends events to a topic. Other appends to the same partitions block until this transaction ends.</summary>
    /// <exception cref="EventIdRaceException">An event ID was appended concurrently; retry the transaction.</exception>
    public async Task<IReadOnlyList<EventReceipt>> AppendAsync(
        DbConnection connection,
        string topic,
        IReadOnlyList<EventMessage> events,
        CancellationToken token
    )
    {
        var spec = await SpecAsync(connection, topic, token);
        EventChecks.Events(topic, events, spec.MaxEventBytes);
        events = await WithKeysAsync(connection, topic, events, token);
        var places = events
            .Select(message => EventPartitions.Of(message, spec.Partitions))
            .ToArray();
        var next = await LockAsync(connection, topic, places, token);
        var known = await KnownAsync(connection, topic, events, token);
        var receipts = new EventReceipt[events.Count];
        var appended = new List<LoggedEvent>(events.Count);
        var now = time.GetUtcNow();
        for (var i = 0; i < events.Count; i++)
        {
            var message = events[i];
            var first = known.TryGetValue(message.Id, out var place);
            if (!first)
            {
                place = new EventPosition(places[i], next[places[i]]++);
                known.Add(message.Id, place);
                // Feature views order events by publication time, so a batch's events must not share one. Storing an event takes
                // longer than a microsecond, so these times have passed when the batch is committed.
                var published = now.AddTicks(appended.Count * TimeSpan.TicksPerMicrosecond);
                appended.Add(new LoggedEvent(place.Partition, place.Position, published, message));
            }
            receipts[i] = new EventReceipt
            {
                Id = message.Id,
                Partition = place.Partition,
                Position = place.Position,
                Duplicate = first,
            };
        }
        if (appended.Count == 0)
            return receipts;
        await CheckBacklogAsync(connection, topic, spec, token);
        await InsertAsync(connection, topic, appended, next, token);
        await database.NotifyAsync(connection, topic, token);
        return receipts;
    }

    /// <summary>Locks all of a topic's partitions until the transaction ends, in the same lock order as appends.</summary>
    public Task LockAllAsync(DbConnection connection, string topic, CancellationToken token) =>
        connection.QueryAsync(
            database.LockRow(
                "SELECT part FROM oml_event_partition WHERE topic = @topic ORDER BY part"
            ),
            row => row.GetInt32(0),
            token,
            ("topic", topic)
        );

    // A learner needs all events of a key in one partition, so an event without a key gets that of its payload.
    private static async Task<IReadOnlyList<EventMessage>> WithKeysAsync(
        DbConnection connection,
        string topic,
        IReadOnlyList<EventMessage> events,
        CancellationToken token
    )
    {
        if (
            events.All(message => message.Key is not null)
            || await connection.ScalarAsync(
                "SELECT learner FROM oml_event_group WHERE topic = @topic AND learner IS NOT NULL ORDER BY grp LIMIT 1",
                token,
                ("topic", topic)
            )
                is not string learner
        )
            return events;

        var field = DatabaseText.Parse<LearnerSpec>(learner).Online.PerKey;
        return [.. events.Select(message => EventKeys.WithKey(message, field))];
    }

    private async Task<Dictionary<int, long>> LockAsync(
        DbConnection connection,
        string topic,
        IEnumerable<int> partitions,
        CancellationToken token
    )
    {
        // Lock partitions in a fixed order to avoid deadlocks.
        var wanted = partitions.Distinct().Order().ToList();
        var numbers = string.Join(',', wanted.Select(partition => partition.ToString()));
        var rows = await connection.QueryAsync(
            database.LockRow(
                $"SELECT part, next_position FROM oml_event_partition WHERE topic = @topic AND part IN ({numbers}) ORDER BY part"
            ),
            row => (Partition: row.GetInt32(0), Next: row.GetInt64(1)),
            token,
            ("topic", topic)
        );
        // The topic was deleted since its specification was read.
        if (rows.Count < wanted.Count)
            throw NotFound(topic);
        return rows.ToDictionary(row => row.Partition, row => row.Next);
    }

    private async Task<Dictionary<string, EventPosition>> KnownAsync(
        DbConnection connection,
        string topic,
        IReadOnlyList<EventMessage> events,
        CancellationToken token
    )
    {
        var rows = await connection.QueryAsync(
            $"SELECT event_id, part, position FROM oml_event_id WHERE topic = @topic AND {database.InJsonArray("event_id", "@ids")}",
            row =>
                (Id: row.GetString(0), Place: new EventPosition(row.GetInt32(1), row.GetInt64(2))),
            token,
            ("topic", topic),
            ("ids", JsonSerializer.Serialize(events.Select(message => message.Id)))
        );
        return rows.ToDictionary(row => row.Id, row => row.Place);
    }

    private static async Task CheckBacklogAsync(
        DbConnection connection,
        string topic,
        TopicSpec spec,
        CancellationToken token
    )
    {
        var behind = await connection.QueryAsync(
            "SELECT c.grp, sum(p.next_position - c.position) AS lag FROM oml_event_cursor c JOIN oml_event_partition p ON p.topic = c.topic AND p.part = c.part WHERE c.topic = @topic GROUP BY c.grp ORDER BY lag DESC LIMIT 1",
            row => (Group: row.GetString(0), Lag: Convert.ToInt64(row.GetValue(1))),
            token,
            ("topic", topic)
        );
        if (behind.Count > 0 && behind[0].Lag >= spec.MaxBacklog)
            throw new OverloadedException(
                $"Group '{behind[0].Group}' of topic '{topic}' is {behind[0].Lag} events behind, and the backlog limit is {spec.MaxBacklog}. Publish the same events again after the group has caught up, or delete the group."
            );
    }

    private static async Task InsertAsync(
        DbConnection connection,
        string topic,
        List<LoggedEvent> events,
        Dictionary<int, long> next,
        CancellationToken token
    )
    {
        // Insert in ID order to avoid deadlocks.
        var ids = await connection.RunManyAsync(
            "INSERT INTO oml_event_id (topic, event_id, part, position, published_ticks) VALUES (@topic, @id, @part, @position, @ticks) ON CONFLICT (topic, event_id) DO NOTHING",
            [
                .. events
                    .OrderBy(e => e.Message.Id, StringComparer.Ordinal)
                    .Select(
                        (string, object?)[] (e) =>
                            [
                                ("topic", topic),
                                ("id", e.Message.Id),
                                ("part", e.Partition),
                                ("position", e.Position),
                                ("ticks", e.PublishedAt.UtcTicks),
                            ]
                    ),
            ],
            token
        );
        if (ids != events.Count)
            throw new EventIdRaceException();
        await connection.RunManyAsync(
            "INSERT INTO oml_event (topic, part, position, event_id, event_key, event_type, payload, is_json, published_ticks) VALUES (@topic, @part, @position, @id, @key, @type, @payload, @json, @ticks)",
            [.. events.Select(e => Values(e, ("topic", topic)))],
            token
        );
        await connection.RunManyAsync(
            "UPDATE oml_event_partition SET next_position = @next, bytes = bytes + @bytes WHERE topic = @topic AND part = @part",
            [
                .. events
                    .GroupBy(e => e.Partition)
                    .Select(
                        (string, object?)[] (part) =>
                            [
                                ("next", next[part.Key]),
                                ("bytes", part.Sum(e => (long)e.Message.Data.Length)),
                                ("topic", topic),
                                ("part", part.Key),
                            ]
                    ),
            ],
            token
        );
    }

    /// <summary>An event's columns as parameters, after the ones given.</summary>
    public static (string Name, object? Value)[] Values(
        LoggedEvent e,
        params (string Name, object? Value)[] before
    ) =>
        [
            .. before,
            ("part", e.Partition),
            ("position", e.Position),
            ("id", e.Message.Id),
            ("key", e.Message.Key),
            ("type", e.Message.Type),
            ("payload", e.Message.Data.ToArray()),
            ("json", e.Message.IsJson),
            ("ticks", e.PublishedAt.UtcTicks),
        ];
}
