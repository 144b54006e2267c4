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

    /// <summary>The dataset version with the open rows, whose labels were still provisional, that the version learned; null if there is none.</summary>
    [Id(260)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Datasets.DatasetVersionId? OpenRows { get; init; }

    /// <summary>The dataset versions that are in use while the version exists.</summary>
    internal IEnumerable<Datasets.DatasetVersionId> GetDatasets() =>
        new[] { Dataset, OpenRows }.OfType<Datasets.DatasetVersionId>();

    /// <summary>The training run that produced the version.</summary>
    [Id(1)]
    public Training.TrainingRunId? Run { get; init; }

    /// <summary>Which attempt of the training run produced the model version.</summary>
    [Id(2)]
    public int? Attempt { get; init; }

    /// <summary>The training configuration, as YAML.</summary>
    [Id(3)]
    public string? Config { get; init; }

    /// <summary>The version from which training was warm-started.</summary>
    [Id(4)]
    public ModelVersionId? Parent { get; init; }

    /// <summary>The version that this INT8 version was derived from, whose origin the other properties describe. Null if it is not quantized.</summary>
    [Id(130)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ModelVersionId? QuantizedFrom { get; init; }

    /// <summary>The origin of the model file, if the version was imported.</summary>
    [Id(5)]
    public string? Source { get; init; }

    /// <summary>The revision of the defaults that the version was trained with, for settings that <see cref="Config"/> omits.</summary>
    [Id(190)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int DefaultsRevision { get; init; }

    /// <summary>Whether inferred inputs read integer IDs as numbers instead of categories, because the model's callers already send them as numbers.</summary>
    [Id(191)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool KeepsNumericIds { get; init; }

    /// <summary>
    /// The dataset columns and features that the model needs as inputs. Null if they were not recorded, as for an imported model.
    /// </summary>
    [Id(10)]
    public DataRequirement? Data { get; init; }

    /// <summary>
    /// The ONNX file as it was uploaded, before its graph was rewritten for serving. Null if the uploaded file is served
    /// unchanged.
    /// </summary>
    [Id(20)]
    public Artifacts.ArtifactId? Original { get; init; }

    /// <summary>The differential privacy guarantee of the version's training; null if the version was trained without differential privacy.</summary>
    [Id(60)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Privacy.PrivacyGuarantee? Privacy { get; init; }

    /// <summary>The pretrained encoders that the version contains; null if there are none.</summary>
    [Id(110)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ModelVersionId>? Encoders { get; init; }

    /// <summary>The original lineage, if the version was imported from a model bundle.</summary>
    [Id(150)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BundleOrigin? Bundle { get; init; }

    /// <summary>The rows that the version was trained on; null if it was not trained on a dataset in this cluster, or if they were not recorded.</summary>
    [Id(220)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SeenRows? Seen { get; init; }

    /// <summary>Whether the version stands for an application's rule: it was not trained, and returns the rule's prediction that each request sends.</summary>
    [Id(270)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRule { get; init; }

    // For the rolling upgrade only: without these flags, a silo of the previous release would plan with its oldest defaults.
    [Id(6)]
    [JsonInclude]
    internal bool DataDecides
    {
        get => field || DefaultsRevision > 0;
        init;
    }

    [Id(95)]
    [JsonInclude]
    internal bool UsesRevisedDefaults
    {
        get => field || DefaultsRevision > 0;
        init;
    }

    [Id(96)]
    [JsonInclude]
    internal bool UsesTextVocabulary
    {
        get => field || DefaultsRevision > 0;
        init;
    }
}
