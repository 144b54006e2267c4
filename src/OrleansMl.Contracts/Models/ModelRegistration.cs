using System.ComponentModel;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Models;

/// <summary>A request to register a version whose files are already in the artifact store.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ModelRegistration")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ModelRegistration
{
    /// <summary>An idempotency key chosen by the caller. A repeated request with the same key returns the original response.</summary>
    [Id(0)]
    public required string CommandId { get; init; }

    /// <summary>The ONNX file.</summary>
    [Id(1)]
    public required Artifacts.ArtifactId Onnx { get; init; }

    /// <summary>The weights for further training, in safetensors format.</summary>
    [Id(2)]
    public Artifacts.ArtifactId? Weights { get; init; }

    /// <summary>The model's inputs and outputs.</summary>
    [Id(3)]
    public required ModelSignature Signature { get; init; }

    /// <summary>The version's origin.</summary>
    [Id(4)]
    public required ModelLineage Lineage { get; init; }

    /// <summary>The fingerprint of the application's class that the version is trained on; null if there is none.</summary>
    [Id(210)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RowClass { get; init; }

    /// <summary>The evaluation results.</summary>
    [Id(5)]
    public IReadOnlyList<Training.Evaluation> Evaluations { get; init; } = [];

    /// <summary>
    /// The conditions for promotion. The new version must meet all of them to receive the alias <see cref="PromotionAlias"/>. If the list
    /// is empty, the alias
    /// does not move.
    /// </summary>
    [Id(6)]
    public IReadOnlyList<string> PromotionRules { get; init; } = [];

    /// <summary>The alias that the new version receives if it meets the promotion rules.</summary>
    [Id(7)]
    public string PromotionAlias { get; init; } = "champion";

    /// <summary>The caller who made the request.</summary>
    [Id(8)]
    public string RegisteredBy { get; init; } = "";

    /// <summary>
    /// The pipeline's definition, if the version is a pipeline. A pipeline has no ONNX file, so <see cref="Onnx"/> refers to the stored
    /// definition instead. A model's versions are either all pipelines or all ordinary models.
    /// </summary>
    [Id(9)]
    public string? Pipeline { get; init; }

    /// <summary>
    /// An optional guard against concurrent changes: registration succeeds only if the model's latest version has this number. Pass 0 to require that
    /// the model has no versions yet.
    /// </summary>
    [Id(10)]
    public int? ExpectedLatest { get; init; }

    /// <summary>
    /// An artifact with sample inputs and the trained model's predictions for them. Before serving the version, a silo verifies that the
    /// ONNX file reproduces these predictions. Null for imported versions.
    /// </summary>
    [Id(11)]
    public Artifacts.ArtifactId? Golden { get; init; }

    /// <summary>Notes about the version, one sentence each.</summary>
    [Id(12)]
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>
    /// Why requests to this imported model cannot be batched. Empty if batching is possible. Null if batching was not checked at
    /// registration. In that case, each silo runs the check when it loads the model.
    /// </summary>
    [Id(13)]
    public string? Unbatched { get; init; }

    /// <summary>The warnings from the data leakage and sanity checks during training; null if the checks did not run.</summary>
    [Id(14)]
    public IReadOnlyList<Training.TrainingWarning>? Warnings { get; init; }

    /// <summary>An optional guard against a concurrent promotion, rollback or registration.</summary>
    [Id(170)]
    public Training.Online.RegistrationGuard? Guard { get; init; }

    /// <summary>The fit that was evaluated before the model was refitted on the evaluated rows; null if the served model itself was evaluated.</summary>
    [Id(220)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JudgedFit? Judged { get; init; }

    /// <summary>
    /// The champion's scores on the rows of <see cref="Evaluations"/>, which rules use instead of its stored scores; or null. Set
    /// <see cref="Guard"/> too, so that they cannot describe an earlier champion.
    /// </summary>
    [Id(70)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Training.Evaluation>? ChampionEvaluations { get; init; }

    /// <summary>A reason why the version must not be promoted, whatever its rules say; or null.</summary>
    [Id(71)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? PromotionObstacle { get; init; }

    /// <summary>Whether the promotion rules decide alone, without the comparison with the version that would be replaced.</summary>
    [Id(250)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SkipsComparison { get; init; }

    /// <summary>The scores of the version that would be replaced, on the rows of <see cref="Evaluations"/>; or null. It needs <see cref="Guard"/>.</summary>
    [Id(251)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Training.Evaluation? ReplacedEvaluation { get; init; }
}
