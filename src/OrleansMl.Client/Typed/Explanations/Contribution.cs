using Orleans;

namespace OrleansMl.Client.Typed.Explanations;

/// <summary>One property's effect on a prediction.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TypedContribution")]
public sealed record Contribution
{
    /// <summary>The property's name, such as <c>Km</c> or <c>To.Country</c>.</summary>
    [Id(0)]
    public required string Property { get; init; }

    /// <summary>How much the property raises the explained value. For a vector or a text, it is the sum over its parts.</summary>
    [Id(1)]
    public required double Value { get; init; }
}
