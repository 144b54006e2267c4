using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Training;

/// <summary>Whether a new version was promoted to an alias, and why.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PromotionDecision")]
public sealed record PromotionDecision
{
    /// <summary>The alias.</summary>
    [Id(0)]
    public required string Alias { get; init; }

    /// <summary>Whether the alias was moved to the new model version.</summary>
    [Id(1)]
    public required bool Promoted { get; init; }

    /// <summary>The promotion rules, each shown with the values that it compared.</summary>
    [Id(2)]
    public required string Reason { get; init; }

    /// <summary>The version that the alias previously pointed to.</summary>
    [Id(3)]
    public int? Previous { get; init; }

    /// <summary>
    /// How the promotion of a version that an application trained has ended, as one of the <see cref="Models.RunPromotionStates"/>. Null
    /// while it is undecided, for other versions, and if the end was not recorded.
    /// </summary>
    [Id(4)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? State { get; init; }
}
