using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Training;

/// <summary>The model version from which a run warm-starts. The warm-start version is resolved when the run is submitted.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrainingStart")]
public sealed record TrainingStart
{
    /// <summary>The version.</summary>
    [Id(0)]
    public required Models.ModelVersionId Version { get; init; }

    /// <summary>An ONNX file that contains the description of the model version's network architecture.</summary>
    [Id(1)]
    public required Artifacts.ArtifactId Onnx { get; init; }

    /// <summary>The weights of the model version from which the run warm-starts. For an imported version, this is its ONNX file.</summary>
    [Id(2)]
    public required Artifacts.ArtifactId Weights { get; init; }

    /// <summary>The dataset version that the model was trained on.</summary>
    [Id(3)]
    public Datasets.DatasetVersionId? Dataset { get; init; }

    /// <summary>
    /// The end of the time period that this model version was trained on. Set only if its dataset is split by time.
    /// </summary>
    [Id(10)]
    public Datasets.SplitBoundary? TrainedUntil { get; init; }

    /// <summary>Whether the model version's training data included the validation rows, as after a cross-validation or a refit.</summary>
    [Id(11)]
    public bool IsCrossValidated { get; init; }

    /// <summary>The version's signature, if the run trains its ONNX graph. Null if the version is a network or trees that a configuration describes.</summary>
    [Id(13)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Models.ModelSignature? GraphSignature { get; init; }

    /// <summary>The rows that the version has seen; null if they are unknown.</summary>
    [Id(14)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Models.SeenRows? Seen { get; init; }

    /// <summary>The file with the statistics that the version's update carried for the next one; null if it has none.</summary>
    [Id(15)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Artifacts.ArtifactId? Carried { get; init; }

    // For the rolling upgrade only: without this flag, a silo of the previous release would plan with its oldest defaults.
    [Id(12)]
    [JsonInclude]
    internal bool KeepsInputTypes { get; init; } = true;
}
