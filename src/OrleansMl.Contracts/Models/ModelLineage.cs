using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Models;

/// <summary>The origin of a model version.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ModelLineage")]
public sealed record ModelLineage
{
    /// <summary>The dataset version that the model was trained on.</summary>
    [Id(0)]
    public Datasets.DatasetVersionId? Dataset { get; init; }

    /// <summary>The training run that produced the version.</summary>
    [Id(1)]
    public Training.TrainingRunId? Run { get; init; }

    /// <summary>The attempt of that run.</summary>
    [Id(2)]
    public int? Attempt { get; init; }

    /// <summary>The training configuration, as YAML.</summary>
    [Id(3)]
    public string? Config { get; init; }

    /// <summary>The version from which training was warm-started.</summary>
    [Id(4)]
    public ModelVersionId? Parent { get; init; }

    /// <summary>For an import: where the file came from.</summary>
    [Id(5)]
    public string? Source { get; init; }

    /// <summary>Whether settings omitted from <see cref="Config"/> were inferred from the data. If false, omitted settings had the fixed defaults of release 0.1.0.</summary>
    [Id(6)]
    public bool DataDecides { get; init; }

    /// <summary>The data that the model needs; null: it was imported, or trained by release 0.2.0 or earlier.</summary>
    [Id(10)]
    public DataRequirement? Data { get; init; }

    /// <summary>For an import whose graph was rewritten for serving: the ONNX file as it was uploaded. Null if it is served unchanged.</summary>
    [Id(20)]
    public Artifacts.ArtifactId? Original { get; init; }

    /// <summary>The differential privacy of the training; null if the version was trained without it.</summary>
    [Id(60)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Privacy.PrivacyGuarantee? Privacy { get; init; }
}
