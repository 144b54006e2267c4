using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Federated;

/// <summary>The rules for promoting the model versions that a federated job produces. Promoting a version points an alias at it.</summary>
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

    /// <summary>Whether the conditions decide alone. Otherwise the version must also not be clearly worse than the one that it replaces.</summary>
    [Id(2)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SkipsComparison { get; init; }
}
