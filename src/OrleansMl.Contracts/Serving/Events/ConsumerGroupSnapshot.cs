using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The current state of a consumer group.</summary>
public sealed record ConsumerGroupSnapshot
{
    /// <summary>The topic that the group consumes.</summary>
    public required string Topic { get; init; }

    /// <summary>The group's name.</summary>
    public required string Group { get; init; }

    /// <summary>The kind of consumer.</summary>
    public required GroupKind Kind { get; init; }

    /// <summary>The group's delivery settings.</summary>
    public required ConsumerGroupSpec Spec { get; init; }

    /// <summary>The settings for scoring the events with a model, if the group is a subscription.</summary>
    public SubscriptionSpec? Subscription { get; init; }

    /// <summary>The settings for learning per key, if the group is a learner. Its kind is then <see cref="GroupKind.Subscription"/>.</summary>
    public Learners.LearnerSpec? Learner { get; init; }

    /// <summary>Whether the group is paused. A paused group receives no events.</summary>
    public bool Paused { get; init; }

    /// <summary>The reason for the pause, or an empty string if no reason was given.</summary>
    public string Reason { get; init; } = "";

    /// <summary>The revision number, incremented on each change.</summary>
    public required long Revision { get; init; }

    /// <summary>
    /// A counter that is included in the ID of each prediction that a subscription publishes. The counter increases whenever you ask to
    /// rescore past events, so the recomputed predictions get new IDs.
    /// </summary>
    public required long Epoch { get; init; }

    /// <summary>When the group was created.</summary>
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>The number of unconsumed events.</summary>
    public required long Lag { get; init; }

    /// <summary>The number of dead letters.</summary>
    public required long Dead { get; init; }

    /// <summary>The position of the next event to consume in each partition, as a comma-separated list.</summary>
    public required string Position { get; init; }

    /// <summary>The group's state in each partition.</summary>
    public required IReadOnlyList<GroupPartition> Partitions { get; init; }

    /// <summary>What a changed definition does to a learner's keys. Only the response to that change has it.</summary>
    public IReadOnlyList<Effects.ChangeEffect>? Effects { get; init; }

    /// <summary>Why a subscription stays on an earlier model version; null if it uses the current one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Warning { get; init; }
}
