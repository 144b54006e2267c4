namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>A recorded decision about how a model's requests are routed, such as promoting or rolling back a canary.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrafficDecision")]
public sealed record TrafficDecision
{
    /// <summary>When the decision was made.</summary>
    [Id(0)]
    public required DateTimeOffset At { get; init; }

    /// <summary>The experiment.</summary>
    [Id(1)]
    public required long Experiment { get; init; }

    /// <summary>
    /// The kind of decision: <c>experiment-began</c>, <c>step</c>, <c>promoting</c>, <c>promoted</c>, <c>rolling-back</c>,
    /// <c>rolled-back</c> or <c>settled</c> (the promotion became final).
    /// </summary>
    [Id(2)]
    public required string Kind { get; init; }

    /// <summary>The reason for the decision, with the supporting metrics.</summary>
    [Id(3)]
    public required string Reason { get; init; }

    /// <summary>The caller who made the decision, or <c>canary</c> for an automatic decision.</summary>
    [Id(4)]
    public string By { get; init; } = "";

    /// <summary>The canary's new version; null without a canary, or if it was not recorded.</summary>
    [Id(5)]
    public int? Candidate { get; init; }
}
