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

    /// <summary>
    /// Whether settings omitted from <see cref="Config"/> were inferred from the data. If this property is false, omitted settings had the
    /// fixed defaults of release 0.1.0.
    /// </summary>
    [Id(6)]
    public bool DataDecides { get; init; }

    /// <summary>
    /// Whether the run uses the defaults of release 0.4.0: optimizer settings for small tables, the detection of free text, and TF-IDF.
    /// False for a run that an earlier release submitted.
    /// </summary>
    [Id(95)]
    public bool UsesRevisedDefaults { get; init; }

    /// <summary>
    /// Whether the run uses the text defaults that came after release 0.4.0: the detection of long texts, and a vocabulary for linear models.
    /// False for a run that an earlier release submitted or might resume.
    /// </summary>
    [Id(96)]
    public bool UsesTextVocabulary { get; init; }

    /// <summary>The revision of the defaults for settings that the configuration omits. It is fixed at submission, so that an upgrade does not change them.</summary>
    [Id(190)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int DefaultsRevision { get; init; }

    /// <summary>Whether inferred inputs read integer IDs as numbers instead of categories, because the model's callers already send them as numbers.</summary>
    [Id(191)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool KeepsNumericIds { get; init; }

    /// <summary>
    /// The dataset columns and features that the model needs as inputs. Null if the model was imported, or was trained by release 0.2.0 or
    /// earlier.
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

    /// <summary>The rows that the version was trained on; null if it was not trained on a dataset in this cluster, or by release 0.7.0 or earlier.</summary>
    [Id(220)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SeenRows? Seen { get; init; }
}
