namespace OrleansMl.Contracts.Models;

/// <summary>A request to register a version whose files are already in the artifact store.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ModelRegistration")]
public sealed record ModelRegistration
{
    /// <summary>An idempotency key chosen by the caller: repeating it returns the original response.</summary>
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

    /// <summary>The evaluation results.</summary>
    [Id(5)]
    public IReadOnlyList<Training.Evaluation> Evaluations { get; init; } = [];

    /// <summary>The conditions that must all hold for the alias to move. If empty, the alias does not move.</summary>
    [Id(6)]
    public IReadOnlyList<string> PromotionRules { get; init; } = [];

    /// <summary>The alias that the rules move.</summary>
    [Id(7)]
    public string PromotionAlias { get; init; } = "champion";

    /// <summary>The caller who made the request.</summary>
    [Id(8)]
    public string RegisteredBy { get; init; } = "";

    /// <summary>The pipeline's definition, if the version is a pipeline. For a pipeline, <see cref="Onnx"/> is the artifact ID of this definition. A model's versions are either all pipelines or all ordinary models.</summary>
    [Id(9)]
    public string? Pipeline { get; init; }

    /// <summary>If given, the version is registered only if this is the current latest version; 0 means that no version may exist.</summary>
    [Id(10)]
    public int? ExpectedLatest { get; init; }

    /// <summary>The golden sample: inputs with the trained model's own outputs, which a silo verifies before serving the version. Imported versions have none.</summary>
    [Id(11)]
    public Artifacts.ArtifactId? Golden { get; init; }

    /// <summary>Notes about the version, one sentence each.</summary>
    [Id(12)]
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>For an imported version: the reason, found at registration, why its requests cannot be batched; empty if they can. Null if this was not checked at registration; each silo then checks on load.</summary>
    [Id(13)]
    public string? Unbatched { get; init; }

    /// <summary>The findings of the leakage and sanity checks; null if they did not run.</summary>
    [Id(14)]
    public IReadOnlyList<Training.TrainingWarning>? Warnings { get; init; }
}
