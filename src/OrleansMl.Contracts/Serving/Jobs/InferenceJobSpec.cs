using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>The spec of a job that runs a model version on either a stored request or a dataset version.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.InferenceJobSpec")]
public sealed record InferenceJobSpec
{
    /// <summary>The model version, resolved when the job was submitted.</summary>
    [Id(0)]
    public required ModelVersionId Model { get; init; }

    /// <summary>A request's tensors, in the artifact store.</summary>
    [Id(1)]
    public ArtifactId? Request { get; init; }

    /// <summary>The dataset version whose rows are scored.</summary>
    [Id(2)]
    public DatasetVersionId? Dataset { get; init; }

    /// <summary><c>train</c>, <c>validation</c> or <c>test</c>; null: all rows.</summary>
    [Id(3)]
    public string? Split { get; init; }

    /// <summary>The dataset columns to include with the outputs.</summary>
    [Id(4)]
    public IReadOnlyList<string> Keep { get; init; } = [];

    /// <summary>The prefix for the names of output columns.</summary>
    [Id(5)]
    public string Prefix { get; init; } = "";

    /// <summary>The dataset that receives the scored rows as a new version; null produces files to download.</summary>
    [Id(6)]
    public string? Output { get; init; }

    /// <summary>The number of rows between progress checkpoints, 1 to 1,000,000. A silo failure loses at most this many rows of progress.</summary>
    [Id(7)]
    public int ChunkRows { get; init; } = 8_192;

    /// <summary>How long the result is retained after the job ends; null for the silo's default.</summary>
    [Id(8)]
    public TimeSpan? KeepFor { get; init; }

    /// <summary>The total number of rows.</summary>
    [Id(9)]
    public required long Rows { get; init; }

    /// <summary>The caller who submitted the job.</summary>
    [Id(10)]
    public string SubmittedBy { get; init; } = "";

    /// <summary>
    /// The lineage IDs of the feature views and dataset versions from which the job reads features. Null if the model uses no feature view.
    /// </summary>
    [Id(11)]
    public IReadOnlyList<string>? FeatureSources { get; init; }
}
