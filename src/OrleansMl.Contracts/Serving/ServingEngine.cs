namespace OrleansMl.Contracts.Serving;

/// <summary>The engine with which one silo computes a model version's predictions.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ServingEngine")]
public sealed record ServingEngine
{
    /// <summary>The silo's name.</summary>
    [Id(0)]
    public required string Silo { get; init; }

    /// <summary>The engine: <c>vectorized</c> for the evaluator of trees and linear models, or <c>onnxruntime</c>.</summary>
    [Id(1)]
    public required string Name { get; init; }

    /// <summary>Why the vectorized evaluator does not serve the version; null if it does, or if the version runs on a GPU.</summary>
    [Id(2)]
    public string? Fallback { get; init; }

    /// <summary>Returns the engine's name, with the reason for a fallback.</summary>
    public string Describe() => Fallback is null ? Name : $"{Name}. {Fallback}";
}
