using System.Data.Common;
using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Events;

/// <inheritdoc/>
internal sealed class SqlEventLog(
    Database database,
    EventWriter writer,
    EventTrimming trimming,
    TimeProvider time,
    Suppressions? suppressions = null
) : IEventLog
{
    private const int MaxTopics = 1_000;

    public async Task EnsureTopicAsync(
        string topic,
        TopicSpec spec,
        CancellationToken cancellationToken
    )
    {
        EventChecks.Topic(topic, spec);
        await database.TransactAsync(
            "create a topic",
            (connection, token) => InsertTopicAsync(connection, topic, spec, token),
            cancellationToken
        );
    }

    public async Task<TopicSnapshot> PutTopicAsync(
        string topic,
        TopicSpec spec,
        CancellationToken cancellationToken
    )
    {
        EventChecks.Topic(topic, spec);
        await database.TransactAsync(
            "create a topic",
            async (connection, token) =>
            {
                if (await InsertTopicAsync(connection, topic, spec, token))
                    return 1;
                var before = await EventRows.SpecAsync(connection, topic, token);
                if (before.Partitions != spec.Partitions)
                    throw new ConflictException(
                        Invariant(
                            $"Topic '{topic}' has {before.Partitions} partitions, but {spec.Partitions} were requested. The partition count cannot change, because each key must stay in its partition. Create another topic."
                        )
                    );
                return await connection.RunAsync(
                    "UPDATE oml_topic SET spec = @spec WHERE topic = @topic",
                    token,
                    ("spec", DatabaseText.Json(spec)),
                    ("topic", topic)
                );
            },
            cancellationToken
        );
        return await GetTopicAsync(topic, cancellationToken);
    }

    public async Task<TopicSnapshot> GetTopicAsync(
        string topic,
        CancellationToken cancellationToken
    ) =>
        (await ReadTopicsAsync(topic, cancellationToken)) is [var found]
            ? found
            : throw EventRows.NotFound(topic);

    public Task<IReadOnlyList<TopicSnapshot>> ListTopicsAsync(
        CancellationToken cancellationToken
    ) => ReadTopicsAsync(null, cancellationToken);

    public async Task<IReadOnlyList<EventReceipt>> PublishAsync(
        string topic,
        IReadOnlyList<EventMessage> events,
        CancellationToken cancellationToken
    )
    {
        if (
            suppressions is null
            || events.Count is 0 or > EventChecks.MaxBatch
            || await suppressions.FindCachedAsync(topic, cancellationToken) is not { } erased
        )
            return await writer.PublishAsync(topic, events, cancellationToken);

        var isSuppressed = events
            .Select(message => message is not null && JsonEraser.Concerns(erased, message))
            .ToList();
        if (!isSuppressed.Contains(true))
            return await writer.PublishAsync(topic, events, cancellationToken);

        // Errors must name an event's index in the caller's batch.
        EventChecks.Events(
            topic,
            events,
            (await GetTopicAsync(topic, cancellationToken)).Spec.MaxEventBytes
        );
        var allowed = events.Where((_, i) => !isSuppressed[i]).ToList();
        Queue<EventReceipt> stored = new(
            allowed.Count == 0 ? [] : await writer.PublishAsync(topic, allowed, cancellationToken)
        );
        return
        [
            .. events.Select(
                (message, i) =>
                    isSuppressed[i]
                        ? new EventReceipt
                        {
                            Id = message.Id,
                            Partition = -1,
                            Position = -1,
                            Suppressed = true,
                        }
                        : stored.Dequeue()
            ),
        ];
    }

    public Task<(IReadOnlyList<LoggedEvent> Events, TopicPosition Next)> ReadAsync(
        string topic,
        TopicPosition from,
        int max,
        CancellationToken cancellationToken
    ) =>
        database.ExecuteAsync<(IReadOnlyList<LoggedEvent>, TopicPosition)>(
            "read events",
            async (connection, token) =>
            {
                var partitions = await PartitionsAsync(database, connection, topic, token);
                CheckCount(topic, from, partitions.Count);
                var next = await EventCursors.FindStartAsync(
                    connection,
                    topic,
                    from,
                    partitions,
                    token
                );
                var waiting = partitions.Count(partition =>
                    next[partition.Partition] < partition.Next
                );
                var events = new List<LoggedEvent>();
                for (var i = 0; i < next.Length && waiting > 0 && events.Count < max; i++)
                {
                    if (next[i] >= partitions[i].Next)
                        continue;
                    var share = Math.Max(1, (max - events.Count) / waiting--);
                    var stored = new PartitionEvents(connection, topic, i);
                    var page = await stored.ReadAsync(next[i], partitions[i].Next, share, token);
                    // A page is empty if the last events were erased.
                    next[i] = page.Count > 0 ? page[^1].Position + 1 : partitions[i].Next;
                    events.AddRange(page);
                }

                var watermark = from.Watermark is { } earlier
                    ? events.Select(each => each.PublishedAt.UtcTicks).Append(earlier).Max()
                    : from.Watermark;
                return (events, new TopicPosition(next) { Watermark = watermark });
            },
            cancellationToken
        );

    public Task<(IReadOnlyList<LoggedEvent> Events, TopicPosition Next)> ReadInOrderAsync(
        string topic,
        TopicPosition from,
        int max,
        CancellationToken cancellationToken
    ) =>
        database.ExecuteAsync(
            "read events in order",
            async (connection, token) =>
            {
                var partitions = await PartitionsAsync(database, connection, topic, token);
                CheckCount(topic, from, partitions.Count);
                var start = await EventCursors.FindStartAsync(
                    connection,
                    topic,
                    from,
                    partitions,
                    token
                );
                return await OrderedEvents.ReadAsync(
                    connection,
                    topic,
                    [.. start.Zip(partitions.Select(partition => partition.Next))],
                    max,
                    token
                );
            },
            cancellationToken
        );

    public Task<LoggedEvent?> FindAsync(
        string topic,
        string id,
        CancellationToken cancellationToken
    ) =>
        database.ExecuteAsync(
            "find an event",
            async (connection, token) =>
            {
                var places = await connection.QueryAsync(
                    "SELECT part, position FROM oml_event_id WHERE topic = @topic AND event_id = @id",
                    row => (row.GetInt32(0), row.GetInt64(1)),
                    token,
                    ("topic", topic),
                    ("id", id)
                );
                return places is [var (partition, position)]
                    ? await new PartitionEvents(connection, topic, partition).FindAsync(
                        position,
                        token
                    )
                    : null;
            },
            cancellationToken
        );

    public Task<TopicPosition> ResolveAsync(
        string topic,
        string position,
        CancellationToken cancellationToken
    ) =>
        database.ExecuteAsync(
            "find a position",
            (connection, token) => ResolveAsync(database, connection, topic, position, token),
            cancellationToken
        );

    public Task<TopicPosition> ResolveCursorAsync(
        string topic,
        string position,
        CancellationToken cancellationToken
    ) =>
        database.ExecuteAsync(
            "find a position",
            async (connection, token) =>
                TopicPosition.TryParse(position, out var cursor) && cursor.Watermark is not null
                    ? cursor
                    : await EventCursors.AddWatermarkAsync(
                        connection,
                        topic,
                        await ResolveAsync(database, connection, topic, position, token),
                        token
                    ),
            cancellationToken
        );

    public Task<long> TrimAsync(CancellationToken cancellationToken) =>
        trimming.TrimAsync(cancellationToken);

    /// <summary>As <see cref="ResolveAsync(string, string, CancellationToken)"/>, within a transaction.</summary>
    public static async Task<TopicPosition> ResolveAsync(
        Database database,
        DbConnection connection,
        string topic,
        string position,
        CancellationToken token
    )
    {
        var partitions = await PartitionsAsync(database, connection, topic, token);
        if (position == "earliest")
            return new TopicPosition([.. partitions.Select(p => p.First)]);
        if (position == "latest")
            return new TopicPosition([.. partitions.Select(p => p.Next)]);
        if (TopicPosition.TryParse(position, out var exact))
        {
            CheckCount(topic, exact, partitions.Count);
            var start = await EventCursors.FindStartAsync(
                connection,
                topic,
                exact,
                partitions,
                token
            );
            return new TopicPosition([
                .. partitions.Select(p => Math.Min(start[p.Partition], p.Next)),
            ]);
        }
        if (!TimeInput.TryParse(position, DateTimeStyles.AssumeUniversal, out var at))
            throw new InvalidInputException(
                $"'{position}' is not a valid position in topic '{topic}'. Expected earliest, latest, a timestamp (ISO 8601), or {partitions.Count} comma-separated numbers (the next position in each partition).{TimeInput.Hint(position)}"
            );
        var next = new long[partitions.Count];
        for (var i = 0; i < next.Length; i++)
            next[i] = await new PartitionEvents(connection, topic, i).FindFirstSinceAsync(
                at.UtcTicks,
                token
            ) ?? partitions[i].Next;
        return new TopicPosition(next);
    }

    private async Task<bool> InsertTopicAsync(
        DbConnection connection,
        string topic,
        TopicSpec spec,
        CancellationToken token
    )
    {
        var count = Convert.ToInt64(
            await connection.ScalarAsync(
                "SELECT count(*) FROM oml_topic WHERE topic NOT LIKE '~%'",
                token
            ),
            CultureInfo.InvariantCulture
        );
        if (count >= MaxTopics)
            throw new OverloadedException(
                Invariant(
                    $"The topic limit of {MaxTopics} has been reached ({count} topics exist). Delete one first."
                )
            );
        var made = await connection.RunAsync(
            "INSERT INTO oml_topic (topic, spec, created_ticks) VALUES (@topic, @spec, @ticks) ON CONFLICT (topic) DO NOTHING",
            token,
            ("topic", topic),
            ("spec", DatabaseText.Json(spec)),
            ("ticks", time.GetUtcNow().UtcTicks)
        );
        if (made == 0)
            return false;

        // The events of a topic in the trash are still stored under its name.
        if (
            await connection.ScalarAsync(
                "SELECT 1 FROM oml_topic WHERE topic = @hidden",
                token,
                ("hidden", $"~{topic}")
            )
            is not null
        )
            throw TrashErrors.NameIsTaken(DeletionKinds.Topic, topic);

        await connection.RunManyAsync(
            "INSERT INTO oml_event_partition (topic, part, first_position, next_position, bytes) VALUES (@topic, @part, 0, 0, 0)",
            [
                .. Enumerable
                    .Range(0, spec.Partitions)
                    .Select((string, object?)[] (part) => [("topic", topic), ("part", part)]),
            ],
            token
        );
        return true;
    }

    private Task<IReadOnlyList<TopicSnapshot>> ReadTopicsAsync(
        string? topic,
        CancellationToken cancellationToken
    ) =>
        database.ExecuteAsync<IReadOnlyList<TopicSnapshot>>(
            "read topics",
            async (connection, token) =>
            {
                (string, object?)[] parameters = topic is null ? [] : [("topic", topic)];
                var only =
                    "WHERE topic NOT LIKE '~%'" + (topic is null ? "" : " AND topic = @topic");
                var topics = await connection.QueryAsync(
                    $"SELECT topic, spec, created_ticks FROM oml_topic {only} ORDER BY topic",
                    row =>
                        (Name: row.GetString(0), Spec: row.GetString(1), Created: row.GetInt64(2)),
                    token,
                    parameters
                );
                var partitions = (
                    await connection.QueryAsync(
                        $"SELECT topic, part, first_position, next_position, bytes FROM oml_event_partition {only} ORDER BY topic, part",
                        row => (Topic: row.GetString(0), Partition: Partition(row, 1)),
                        token,
                        parameters
                    )
                ).ToLookup(row => row.Topic, row => row.Partition);
                var cursors = (
                    await connection.QueryAsync(
                        $"SELECT topic, grp, part, position FROM oml_event_cursor {only} ORDER BY topic, grp, part",
                        row =>
                            (
                                Topic: row.GetString(0),
                                Group: row.GetString(1),
                                Partition: row.GetInt32(2),
                                Position: row.GetInt64(3)
                            ),
                        token,
                        parameters
                    )
                ).ToLookup(row => row.Topic);
                return
                [
                    .. topics.Select(found => new TopicSnapshot
                    {
                        Name = found.Name,
                        Spec = DatabaseText.Parse<TopicSpec>(found.Spec),
                        CreatedAt = EventRows.Time(found.Created),
                        Partitions = [.. partitions[found.Name]],
                        Groups = [.. cursors[found.Name].Select(cursor => cursor.Group).Distinct()],
                        Backlog = cursors[found.Name]
                            .GroupBy(cursor => cursor.Group)
                            .Select(group =>
                                group.Sum(cursor =>
                                    partitions[found.Name].ElementAt(cursor.Partition).Next
                                    - cursor.Position
                                )
                            )
                            .DefaultIfEmpty()
                            .Max(),
                    }),
                ];
            },
            cancellationToken
        );

    private static async Task<List<TopicPartition>> PartitionsAsync(
        Database database,
        DbConnection connection,
        string topic,
        CancellationToken token
    )
    {
        var partitions = await database.QueryAsync(
            connection,
            new SqlStatement(
                "SELECT part, first_position, next_position, bytes FROM oml_event_partition WHERE topic = @topic AND topic NOT LIKE '~%' ORDER BY part",
                ("topic", topic)
            ),
            row => Partition(row, 0),
            token
        );
        if (partitions.Count == 0)
            await EventRows.SpecAsync(connection, topic, token);
        return partitions;
    }

    private static TopicPartition Partition(DbDataReader row, int column) =>
        new()
        {
            Partition = row.GetInt32(column),
            First = row.GetInt64(column + 1),
            Next = row.GetInt64(column + 2),
            Bytes = row.GetInt64(column + 3),
        };

    private static void CheckCount(string topic, TopicPosition position, int partitions)
    {
        if (position.Next.Count != partitions)
            throw new InvalidInputException(
                Invariant(
                    $"'{position}' is not a valid position in topic '{topic}': expected {partitions} comma-separated numbers (one per partition), got {position.Next.Count}."
                )
            );
    }
}
