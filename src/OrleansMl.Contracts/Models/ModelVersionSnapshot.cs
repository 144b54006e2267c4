using System.Text.Json.Serialization;
using OrleansMl.Contracts.Effects;

namespace OrleansMl.Contracts.Models;

/// <summary>The record of a model version.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ModelVersionSnapshot")]
public sealed record ModelVersionSnapshot
{
    /// <summary>The model's name and the version number.</summary>
    [Id(0)]
    public required ModelVersionId Id { get; init; }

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

    /// <summary>The promotion decision made when the version was registered, or afterwards for a version with a <see cref="RowClass"/>.</summary>
    [Id(6)]
    public Training.PromotionDecision? Promotion { get; init; }

    /// <summary>When the model version was registered.</summary>
    [Id(7)]
    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>The caller who registered the model version.</summary>
    [Id(8)]
    public string RegisteredBy { get; init; } = "";

    /// <summary>
    /// The pipeline's definition in YAML or JSON; null for an ordinary model. A pipeline has no ONNX file, so <see cref="Onnx"/> refers
    /// to the stored definition instead.
    /// </summary>
    [Id(9)]
    public string? Pipeline { get; init; }

    /// <summary>
    /// An artifact with sample inputs and the trained model's predictions for them. Before serving the version, a silo verifies that the
    /// ONNX file reproduces these predictions. Null for imported versions.
    /// </summary>
    [Id(10)]
    public Artifacts.ArtifactId? Golden { get; init; }

    /// <summary>
    /// Notes about the version, one sentence each. They include remarks from training, and the reason why an alias was not moved to this
    /// version.
    /// </summary>
    [Id(11)]
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>
    /// Why requests to this imported model cannot be batched. Empty if batching is possible. Null if batching was not checked at
    /// registration. In that case, each silo runs the check when it loads the model.
    /// </summary>
    [Id(12)]
    public string? Unbatched { get; init; }

    /// <summary>The warnings from the leakage and sanity checks during training. Null if the checks did not run, as for imported and federated versions.</summary>
    [Id(13)]
    public IReadOnlyList<Training.TrainingWarning>? Warnings { get; init; }

    /// <summary>In the response to an import, how the version affects the model's dependents; null if none is affected.</summary>
    [Id(170)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ChangeEffect>? Effects { get; init; }

    /// <summary>The fit that was evaluated before the model was refitted on the evaluated rows; null if the served model itself was evaluated.</summary>
    [Id(220)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JudgedFit? Judged { get; init; }

    /// <summary>Returns the files that belong to the version.</summary>
    public IReadOnlyList<Artifacts.ArtifactId> GetFiles() =>
        [
            .. new[]
            {
                Onnx,
                Weights,
                Golden,
                Lineage.Original,
                Lineage.Bundle?.Reference,
                Judged?.Predictions,
            }
                .OfType<Artifacts.ArtifactId>()
                .Distinct(),
        ];
}
