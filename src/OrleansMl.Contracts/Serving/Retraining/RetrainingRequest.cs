namespace OrleansMl.Contracts.Serving.Retraining;

/// <summary>A request to run one cycle of continuous training now.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RetrainingRequest")]
public sealed record RetrainingRequest
{
    /// <summary>An idempotency key. A repeated request with the same key returns the same run. Null starts a new one.</summary>
    [Id(0)]
    public string? CommandId { get; init; }

    /// <summary>Whether the rows that are held back show a real change, so that the cycle learns them. For a model that learns from a topic, this resumes the updates after a rollback.</summary>
    [Id(1)]
    public bool Accept { get; init; }
}
