namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>Changes to manual labels that are stored together or not at all.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LabelChangeRequest")]
public sealed record LabelChangeRequest
{
    /// <summary>1 to 10,000 changes, applied in order.</summary>
    [Id(0)]
    public required IReadOnlyList<LabelChange> Changes { get; init; }

    /// <summary>An idempotency key of at most 100 characters: repeating the request returns the first response and changes nothing.</summary>
    [Id(1)]
    public string? CommandId { get; init; }
}
