using OrleansMl.Contracts.Effects;

namespace OrleansMl.Contracts.Models;

/// <summary>The state of the promotion of a version that an application trained.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RunPromotion")]
public sealed record RunPromotion
{
    /// <summary>One of the <see cref="RunPromotionStates"/>.</summary>
    [Id(0)]
    public required string State { get; init; }

    /// <summary>The reason for the state, with the scores that decided it.</summary>
    [Id(1)]
    public string Reason { get; init; } = "";

    /// <summary>What limits the comparison, and what other callers may notice.</summary>
    [Id(2)]
    public IReadOnlyList<string>? Warnings { get; init; }

    /// <summary>How the promotion affected the model's dependents; null unless this request promoted the version.</summary>
    [Id(3)]
    public IReadOnlyList<ChangeEffect>? Effects { get; init; }
}
