namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>A request to change manual labels atomically: either all changes are stored or no change is stored.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LabelChangeRequest")]
public sealed record LabelChangeRequest
{
    /// <summary>The label changes, which are applied in order. A request contains 1 to 10,000 changes.</summary>
    [Id(0)]
    public required IReadOnlyList<LabelChange> Changes { get; init; }

    /// <summary>An idempotency key of at most 100 characters. A repeated request with the same key returns the first response and changes nothing.</summary>
    [Id(1)]
    public string? CommandId { get; init; }
}
