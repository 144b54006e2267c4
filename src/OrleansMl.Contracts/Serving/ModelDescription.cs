using System.Text.Json.Serialization;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Contracts.Serving;

/// <summary>The inputs and outputs of a model version.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ModelDescription")]
public sealed record ModelDescription
{
    /// <summary>The model.</summary>
    [Id(0)]
    public required string Model { get; init; }

    /// <summary>The version.</summary>
    [Id(1)]
    public required int Version { get; init; }

    /// <summary>The version's inputs.</summary>
    [Id(2)]
    public required IReadOnlyList<TensorSignature> Inputs { get; init; }

    /// <summary>The version's outputs.</summary>
    [Id(3)]
    public required IReadOnlyList<TensorSignature> Outputs { get; init; }

    /// <summary>The whole signature, with the task and the classes. Null over gRPC.</summary>
    [Id(4)]
    public ModelSignature? Signature { get; init; }

    /// <summary>The classes that an application has trained the model with; null if there are none.</summary>
    [Id(210)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RowClasses? RowClasses { get; init; }

    /// <summary>The arms among which routing keys choose, for a <see cref="Traffic.KeyedSplit"/>; null if a key has no effect on the version.</summary>
    [Id(211)]
    internal IReadOnlyList<Traffic.TrafficShare>? Split { get; init; }
}
