using System.Data.Common;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Events;

/// <summary>A consumer group as an edge between topics. Only subscriptions and detectors have an output topic.</summary>
/// <param name="KeyField">The field that holds the key, if the group is a learner.</param>
internal sealed record GroupDefinition(GroupId Group, string Kind, string? Output, string? KeyField)
{
    /// <summary>The kind for messages, in which a learner differs from a subscription.</summary>
    private string Purpose => KeyField is null ? Kind : "Learner";

    public static GroupDefinition Of(
        GroupId group,
        string kind,
        SubscriptionSpec? subscription,
        LearnerSpec? learner
    ) =>
        new(
            group,
            kind,
            subscription?.Output ?? learner?.Anomalies?.Output,
            learner?.Online.PerKey
        );

    public static Task<List<GroupDefinition>> ListAsync(
        DbConnection connection,
        CancellationToken token
    ) =>
        connection.QueryAsync(
            "SELECT topic, grp, kind, subscription, learner FROM oml_event_group ORDER BY topic, grp",
            row =>
                Of(
                    new GroupId(row.GetString(0), row.GetString(1)),
                    row.GetString(2),
                    row.IsDBNull(3) ? null : DatabaseText.Parse<SubscriptionSpec>(row.GetString(3)),
                    row.IsDBNull(4) ? null : DatabaseText.Parse<LearnerSpec>(row.GetString(4))
                ),
            token
        );

    /// <summary>Checks that each key's events are in one partition, as far as that can be known in advance.</summary>
    public static async Task RequireKeyedAsync(
        DbConnection connection,
        GroupId group,
        LearnerSpec learner,
        List<GroupDefinition> definitions,
        CancellationToken token
    )
    {
        var field = learner.Online.PerKey;
        var siblings = definitions.FindAll(other =>
            other.Group.Topic == group.Topic && other.KeyField is not null
        );
        if (
            siblings.Find(other => EventKeys.Fold(other.KeyField!) != EventKeys.Fold(field)) is
            { } other
        )
            throw new ConflictException(
                $"online.per_key: topic '{group.Topic}' is partitioned by '{other.KeyField}' for the learner '{other.Group.Name}', but '{field}' was requested. Use another topic."
            );
        if (siblings.Count > 0 || learner.Online.From != "earliest")
            return;

        if (await EventTables.AnyAsync(connection, group.Topic, head => !head.HasKey, token))
            throw new ConflictException(
                $"Topic '{group.Topic}' has events without a key, so the events of one '{field}' are spread over its partitions. Set 'online.from: latest', or use a new topic. Once the learner exists, new events get their key from that field."
            );
    }

    public void RequireSameKind(GroupDefinition requested)
    {
        if (Purpose != requested.Purpose)
            throw new ConflictException(
                $"Topic '{Group.Topic}' already has a group '{Group.Name}' of kind {Purpose}, but kind {requested.Purpose} was requested. Choose another name, or delete the group first."
            );
    }

    /// <summary>Checks that the output topic, if there is one, exists and does not lead back to the group.</summary>
    public async Task RequireOutputAsync(
        DbConnection connection,
        List<GroupDefinition> definitions,
        CancellationToken token
    )
    {
        if (Output is null)
            return;

        await EventRows.SpecAsync(connection, Output, token);
        RequireNoCycle(Group, Output, definitions);
    }

    private static void RequireNoCycle(
        GroupId group,
        string output,
        List<GroupDefinition> definitions
    )
    {
        var reached = new HashSet<string>();
        var open = new Stack<string>([output]);
        while (open.TryPop(out var topic))
        {
            if (topic == group.Topic)
                throw new ConflictException(
                    $"output: predictions published to topic '{output}' would return to topic '{group.Topic}' through other subscriptions, causing an infinite loop."
                );
            if (!reached.Add(topic))
                continue;
            foreach (var other in definitions)
            {
                if (other.Group != group && other.Group.Topic == topic && other.Output is { } next)
                    open.Push(next);
            }
        }
    }
}
