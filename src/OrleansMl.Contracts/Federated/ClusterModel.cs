using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Contracts.Federated;

/// <summary>One model of a multi-model job after a round.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ClusterModel")]
public sealed record ClusterModel
{
    /// <summary>The model file; null if this round does not register a model version.</summary>
    [Id(0)]
    public ArtifactId? Onnx { get; init; }

    /// <summary>The model's weights; null if this round does not register a model version.</summary>
    [Id(1)]
    public ArtifactId? Weights { get; init; }

    /// <summary>The model's metrics on the central dataset.</summary>
    [Id(2)]
    public IReadOnlyList<Evaluation> Evaluations { get; init; } = [];
}
