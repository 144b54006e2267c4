using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Contracts.Federated;

/// <summary>The state of one model after a round, in a federated job that trains several models.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ClusterModel")]
public sealed record ClusterModel
{
    /// <summary>The model's ONNX file, or null if this round does not register a model version.</summary>
    [Id(0)]
    public ArtifactId? Onnx { get; init; }

    /// <summary>The model's weights; null if this round does not register a model version.</summary>
    [Id(1)]
    public ArtifactId? Weights { get; init; }

    /// <summary>The model's metrics on the server's evaluation dataset.</summary>
    [Id(2)]
    public IReadOnlyList<Evaluation> Evaluations { get; init; } = [];
}
