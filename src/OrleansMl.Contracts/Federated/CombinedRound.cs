using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Contracts.Federated;

/// <summary>The result of aggregating a round's updates.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.CombinedRound")]
public sealed record CombinedRound
{
    /// <summary>The number of aggregated updates.</summary>
    [Id(0)]
    public required int Updates { get; init; }

    /// <summary>The new weights, in safetensors format.</summary>
    [Id(1)]
    public required ArtifactId Base { get; init; }

    /// <summary>The server optimizer's state for the next round, in safetensors format. The state is null if the optimizer is stateless.</summary>
    [Id(2)]
    public ArtifactId? ServerState { get; init; }

    /// <summary>The ONNX file with the new weights; null if this round does not register a model version.</summary>
    [Id(3)]
    public ArtifactId? Onnx { get; init; }

    /// <summary>The Euclidean norm of the change that the round made to the weights.</summary>
    [Id(4)]
    public double UpdateNorm { get; init; }

    /// <summary>The clipping norm for the next round's updates; 0 means no clipping.</summary>
    [Id(5)]
    public double ClipNorm { get; init; }

    /// <summary>The metrics of the new weights on the server's evaluation dataset.</summary>
    [Id(6)]
    public IReadOnlyList<Evaluation> Evaluations { get; init; } = [];

    /// <summary>
    /// The weighted means of the metrics that devices reported, such as <c>loss</c>. Each device's metrics are weighted by its number of
    /// examples, up to <see cref="LocalWork.MaxExamples"/>. Device metrics are empty if the job uses differential privacy or secure
    /// aggregation.
    /// </summary>
    [Id(7)]
    public IReadOnlyDictionary<string, double> DeviceMetrics { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The privacy budget spent, including this round.</summary>
    [Id(8)]
    public PrivacySpent? Privacy { get; init; }

    /// <summary>
    /// A file with only the model's weights. By contrast, <see cref="Base"/> can also contain extra tensors, such as SCAFFOLD's control
    /// variate. This separate file is written only when a round has such tensors and registers a model version. Otherwise, the value is null.
    /// </summary>
    [Id(9)]
    public ArtifactId? Weights { get; init; }

    /// <summary>
    /// The individual models of a job that trains several models. The list is filled only in rounds in which the models are registered or evaluated. In a job with several models, <see cref="Onnx"/> and <see cref="Weights"/> describe the first model. <see cref="Evaluations"/>
    /// describes the model with the lowest loss.
    /// </summary>
    [Id(10)]
    public IReadOnlyList<ClusterModel> Clusters { get; init; } = [];

    /// <summary>The scores of the version in <see cref="Comparison"/> on the same examples, or null if none was scored.</summary>
    [Id(11)]
    public Evaluation? Compared { get; init; }

    /// <summary>What the evaluation compared with. Null if the round was not evaluated, or if no comparison was recorded.</summary>
    [Id(70)]
    public RoundComparison? Comparison { get; init; }

    /// <summary>The metrics of the job's initial weights on the same examples, or null if they were not scored.</summary>
    [Id(71)]
    public IReadOnlyDictionary<string, double>? StartMetrics { get; init; }

    /// <summary>Reasons why the round's weights or metrics may not be what you expect, or null if there are none.</summary>
    [Id(12)]
    public IReadOnlyList<string>? Notes { get; init; }

    /// <summary>In a statistics round, its result; otherwise null.</summary>
    [Id(13)]
    public FederatedStatistics? Statistics { get; init; }
}
