namespace OrleansMl.Contracts.Serving.Learners;

/// <summary>The state of a learner.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LearnerSnapshot")]
public sealed record LearnerSnapshot
{
    /// <summary>The topic.</summary>
    [Id(0)]
    public required string Topic { get; init; }

    /// <summary>The learner's name, which is also that of its consumer group.</summary>
    [Id(1)]
    public required string Name { get; init; }

    /// <summary>The settings.</summary>
    [Id(2)]
    public required LearnerSpec Spec { get; init; }

    /// <summary>The shared model's version; null for a detector.</summary>
    [Id(3)]
    public int? Version { get; init; }

    /// <summary>The number of keys.</summary>
    [Id(4)]
    public long Keys { get; init; }

    /// <summary>The number of learned events.</summary>
    [Id(5)]
    public long Events { get; init; }

    /// <summary>The number of events that are not learned yet.</summary>
    [Id(6)]
    public long Lag { get; init; }

    /// <summary>The number of events that could not be learned.</summary>
    [Id(7)]
    public long Dead { get; init; }

    /// <summary>The number of anomalies; null for a model.</summary>
    [Id(8)]
    public long? Anomalies { get; init; }

    /// <summary>The metric of <see cref="Scores"/>, <c>rmse</c> or <c>log_loss</c>; null for a detector.</summary>
    [Id(9)]
    public string? Metric { get; init; }

    /// <summary>The progressive scores of all events, then by the key's age.</summary>
    [Id(10)]
    public IReadOnlyList<AgeScore> Scores { get; init; } = Array.Empty<AgeScore>();

    /// <summary>The terms of a key's correction.</summary>
    [Id(11)]
    public IReadOnlyList<string> Terms { get; init; } = Array.Empty<string>();

    /// <summary>The keys with the largest gain or the most anomalies, if they were requested.</summary>
    [Id(12)]
    public IReadOnlyList<KeySnapshot> TopKeys { get; init; } = Array.Empty<KeySnapshot>();

    /// <summary>Problems, and fields that are ignored.</summary>
    [Id(13)]
    public IReadOnlyList<string> Warnings { get; init; } = Array.Empty<string>();

    /// <summary>Whether the learner is paused or a partition makes no progress. <see cref="Warnings"/> says why.</summary>
    [Id(14)]
    public bool IsStalled { get; init; }

    /// <summary>Why the learner, or some of its callers, stay on an earlier version; null if all follow.</summary>
    [Id(15)]
    public string? HeldBack { get; init; }

    /// <summary>The number of events that counted little or nothing, because a value was implausible.</summary>
    [Id(16)]
    public long Limited { get; init; }

    /// <summary>The number of keys that are kept for earlier definitions with other fields.</summary>
    [Id(17)]
    public long KeysSetAside { get; init; }

    /// <summary>The keys whose corrections have increased the loss most, if keys were requested.</summary>
    [Id(18)]
    public IReadOnlyList<KeySnapshot> WorstKeys { get; init; } = Array.Empty<KeySnapshot>();

    /// <summary>The scale of the corrections: <c>identity</c>, <c>log</c> or <c>logit</c>; null for a detector.</summary>
    [Id(19)]
    public string? Link { get; init; }
}
