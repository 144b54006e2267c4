using System.Data.Common;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Events;

/// <inheritdoc/>
internal sealed partial class SqlConsumerGroups(
    Database database,
    EventRows rows,
    EventAppender appender,
    EventNotifier notifier,
    EventSignals signals,
    TimeProvider time
) : IConsumerGroups
{
    private const int MaxGroups = 200;
    private static readonly string[] GroupTables =
    [
        "oml_event_group",
        "oml_event_cursor",
        "oml_event_member",
        "oml_event_dead",
        "oml_learner_range",
        "oml_learner_key",
    ];
    private readonly PartitionCursors _cursors = new(database);

    public async Task<ConsumerGroupSnapshot> PutAsync(
        GroupId group,
        GroupDocument definition,
        CancellationToken cancellationToken
    )
    {
        if (definition.Subscription is { } subscription)
            EventChecks.Subscription(group.Topic, group.Name, subscription);
        EventChecks.Group(group.Name, definition.Spec);
        await database.TransactAsync(
            "define a consumer group",
            async (connection, token) =>
            {
                // Serialize definitions: two that are valid separately could form a cycle together.
                await connection.QueryAsync(
                    database.LockRow("SELECT topic FROM oml_topic ORDER BY topic"),
                    row => row.GetString(0),
                    token
                );
                var topic = await EventRows.SpecAsync(connection, group.Topic, token);
                var others = await GroupDefinition.ListAsync(connection, token);
                var kind = definition.Kind.ToString();
                var existing = others.Find(other => other.Group == group);
                var requested = GroupDefinition.Of(
                    group,
                    kind,
                    definition.Subscription,
                    definition.Learner
                );
                existing?.RequireSameKind(requested);
                if (definition.Learner is { } learner && topic.Partitions > 1)
                    await GroupDefinition.RequireKeyedAsync(
                        connection,
                        group,
                        learner,
                        others,
                        token
                    );
                await requested.RequireOutputAsync(connection, others, token);
                (string, object?)[] values =
                [
                    ("topic", group.Topic),
                    ("grp", group.Name),
                    ("spec", DatabaseText.Json(definition.Spec)),
                    (
                        "subscription",
                        definition.Subscription is null
                            ? null
                            : DatabaseText.Json(definition.Subscription)
                    ),
                    (
                        "learner",
                        definition.Learner is null ? null : DatabaseText.Json(definition.Learner)
                    ),
                ];
                if (existing is not null)
                    return await connection.RunAsync(
                        "UPDATE oml_event_group SET spec = @spec, subscription = @subscription, learner = @learner, revision = revision + 1 WHERE topic = @topic AND grp = @grp",
                        token,
                        values
                    );
                if (others.Count(other => other.Group.Topic == group.Topic) >= MaxGroups)
                    throw new OverloadedException(
                        $"Topic '{group.Topic}' has reached the limit of {MaxGroups} consumer groups. Delete one first."
                    );
                var start = await SqlEventLog.ResolveAsync(
                    database,
                    connection,
                    group.Topic,
                    definition.Spec.Start,
                    token
                );
                await InsertAsync(connection, group, kind, start, values, token);
                return 1;
            },
            cancellationToken
        );
        NotifyChanged(group);
        return await GetAsync(group, cancellationToken);
    }

    public async Task EnsureSourceAsync(GroupId source, CancellationToken cancellationToken) =>
        await database.TransactAsync(
            "define a source",
            async (connection, token) =>
            {
                var exists = await connection.ScalarAsync(
                    "SELECT 1 FROM oml_event_group WHERE topic = @topic AND grp = @grp",
                    token,
                    ("topic", source.Topic),
                    ("grp", source.Name)
                );
                if (exists is null)
                    await InsertAsync(
                        connection,
                        source,
                        nameof(GroupKind.Source),
                        new TopicPosition([0]),
                        [
                            ("topic", source.Topic),
                            ("grp", source.Name),
                            ("spec", DatabaseText.Json(new ConsumerGroupSpec())),
                            ("subscription", null),
                            ("learner", null),
                        ],
                        token
                    );
                return 0;
            },
            cancellationToken
        );

    public async Task<ConsumerGroupSnapshot> GetAsync(
        GroupId group,
        CancellationToken cancellationToken
    ) =>
        (await ReadAsync(group.Topic, group.Name, cancellationToken)) is [var found]
            ? found
            : throw NotFound(group);

    public Task<IReadOnlyList<ConsumerGroupSnapshot>> ListAsync(
        string? topic,
        CancellationToken cancellationToken
    ) => ReadAsync(topic, null, cancellationToken);

    public async Task DeleteAsync(GroupId group, CancellationToken cancellationToken)
    {
        await database.TransactAsync(
            "delete a consumer group",
            async (connection, token) =>
            {
                foreach (var table in GroupTables)
                    await connection.RunAsync(
                        $"DELETE FROM {table} WHERE topic = @topic AND grp = @grp",
                        token,
                        GroupRows.Key(group)
                    );
                return 0;
            },
            cancellationToken
        );
        NotifyChanged(group);
    }

    public async Task<ConsumerGroupSnapshot> SetPausedAsync(
        GroupId group,
        bool paused,
        string reason,
        CancellationToken cancellationToken
    )
    {
        var set = await database.RunAsync(
            "pause a consumer group",
            "UPDATE oml_event_group SET paused = @paused, reason = @reason, revision = revision + 1 WHERE topic = @topic AND grp = @grp",
            cancellationToken,
            [
                .. GroupRows.Key(group),
                ("paused", paused),
                ("reason", DatabaseText.Fit(reason, GroupRows.MaxErrorLength)),
            ]
        );
        if (set == 0)
            throw NotFound(group);
        NotifyChanged(group);
        return await GetAsync(group, cancellationToken);
    }

    public async Task<ConsumerGroupSnapshot> SeekAsync(
        GroupId group,
        string position,
        bool recompute,
        CancellationToken cancellationToken
    )
    {
        await database.TransactAsync(
            "change a consumer group's position",
            async (connection, token) =>
            {
                var moved = await connection.RunAsync(
                    "UPDATE oml_event_group SET revision = revision + 1, epoch = epoch + @epochs WHERE topic = @topic AND grp = @grp",
                    token,
                    [.. GroupRows.Key(group), ("epochs", recompute ? 1L : 0L)]
                );
                if (moved == 0)
                    throw NotFound(group);
                // Lock the partitions, so that retention cannot trim the target position meanwhile.
                await rows.LockAllAsync(connection, group.Topic, token);
                var next = await SqlEventLog.ResolveAsync(
                    database,
                    connection,
                    group.Topic,
                    position,
                    token
                );
                (string, object?)[][] positions =
                [
                    .. next.Next.Select(
                        (string, object?)[] (to, part) =>
                            [.. GroupRows.Key(group), ("position", to), ("part", part)]
                    ),
                ];
                await connection.RunManyAsync(
                    "UPDATE oml_event_cursor SET position = @position, owner = NULL, fence = fence + 1, tries = 0, last_error = NULL WHERE topic = @topic AND grp = @grp AND part = @part",
                    positions,
                    token
                );
                // These events will be redelivered. Retrying them as dead letters too would consume them out of order.
                await connection.RunManyAsync(
                    "DELETE FROM oml_event_dead WHERE topic = @topic AND grp = @grp AND part = @part AND position >= @position",
                    positions,
                    token
                );
                return 0;
            },
            cancellationToken
        );
        NotifyChanged(group);
        return await GetAsync(group, cancellationToken);
    }

    private async Task InsertAsync(
        DbConnection connection,
        GroupId group,
        string kind,
        TopicPosition start,
        (string Name, object? Value)[] values,
        CancellationToken token
    )
    {
        var now = time.GetUtcNow();
        await connection.RunAsync(
            "INSERT INTO oml_event_group (topic, grp, kind, spec, subscription, learner, paused, reason, revision, epoch, created_ticks) VALUES (@topic, @grp, @kind, @spec, @subscription, @learner, @paused, '', 1, @epoch, @ticks)",
            token,
            [
                .. values,
                ("kind", kind),
                ("paused", false),
                // A recreated group gets a new epoch, so that its predictions are not deduplicated against the old group's.
                ("epoch", now.ToUnixTimeSeconds()),
                ("ticks", now.UtcTicks),
            ]
        );
        await connection.RunManyAsync(
            "INSERT INTO oml_event_cursor (topic, grp, part, position, owner, fence, tries, last_error) VALUES (@topic, @grp, @part, @position, NULL, 0, 0, NULL)",
            [
                .. start.Next.Select(
                    (string, object?)[] (position, part) =>
                        [.. GroupRows.Key(group), ("part", part), ("position", position)]
                ),
            ],
            token
        );
    }

    private Task<IReadOnlyList<ConsumerGroupSnapshot>> ReadAsync(
        string? topic,
        string? name,
        CancellationToken cancellationToken
    ) =>
        database.ExecuteAsync(
            "read consumer groups",
            (connection, token) => GroupRows.ReadAsync(connection, topic, name, token),
            cancellationToken
        );

    private void NotifyChanged(GroupId group)
    {
        signals.Raise(EventSignals.Groups);
        signals.Raise(group.Topic);
    }

    private static NotFoundException NotFound(GroupId group) =>
        new($"Topic '{group.Topic}' has no group '{group.Name}'.");
}
