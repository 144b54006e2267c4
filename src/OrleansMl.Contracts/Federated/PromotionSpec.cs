namespace OrleansMl.Contracts.Federated;

/// <summary>The rules for moving an alias to a model version that a federated job has registered.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PromotionSpec")]
public sealed record PromotionSpec
{
    /// <summary>The alias.</summary>
    [Id(0)]
    public required string Alias { get; init; }

    /// <summary>The conditions that must all be true for the alias to move.</summary>
    [Id(1)]
    public IReadOnlyList<string> When { get; init; } = [];
}
