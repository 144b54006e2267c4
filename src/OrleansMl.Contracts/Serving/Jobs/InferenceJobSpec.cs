using System.Text.Json.Serialization;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Connections;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>
/// The specification of a scoring job, which runs a model version on either a stored inference request or a dataset version.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.InferenceJobSpec")]
public sealed record InferenceJobSpec
{
    /// <summary>The model version, resolved when the job was submitted.</summary>
    [Id(0)]
    public required ModelVersionId Model { get; init; }

    /// <summary>The artifact that holds the input tensors. Used when the job scores a stored inference request instead of a dataset.</summary>
    [Id(1)]
    public ArtifactId? Request { get; init; }

    /// <summary>The dataset version whose rows are scored.</summary>
    [Id(2)]
    public DatasetVersionId? Dataset { get; init; }

    /// <summary>The dataset split to score (<c>train</c>, <c>validation</c> or <c>test</c>), or null to score all rows.</summary>
    [Id(3)]
    public string? Split { get; init; }

    /// <summary>The dataset columns to copy into the result, next to the model's outputs.</summary>
    [Id(4)]
    public IReadOnlyList<string> Keep { get; init; } = [];

    /// <summary>The prefix for the names of output columns.</summary>
    [Id(5)]
    public string Prefix { get; init; } = "";

    /// <summary>
    /// The output dataset. The job stores the scored rows as a new version of this dataset. If no output dataset is given, the job
    /// produces files to download.
    /// </summary>
    [Id(6)]
    public string? Output { get; init; }

    /// <summary>
    /// The number of rows between progress checkpoints, 1 to 1,000,000. A silo failure loses at most the rows scored since the last
    /// checkpoint.
    /// </summary>
    [Id(7)]
    public int ChunkRows { get; init; } = 8_192;

    /// <summary>How long the result is retained after the job ends, or null for the silo's default retention period.</summary>
    [Id(8)]
    public TimeSpan? KeepFor { get; init; }

    /// <summary>The total number of rows.</summary>
    [Id(9)]
    public required long Rows { get; init; }

    /// <summary>The caller who submitted the job.</summary>
    [Id(10)]
    public string SubmittedBy { get; init; } = "";

    /// <summary>
    /// The feature views and dataset versions that supply the job's features. Each is given by its ID in the lineage graph. The list is
    /// null if the model uses no feature view.
    /// </summary>
    [Id(11)]
    public IReadOnlyList<string>? FeatureSources { get; init; }

    /// <summary>The table or bucket that also receives the results, if any.</summary>
    [Id(12)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ScoringDestination? WriteTo { get; init; }

    /// <summary>
    /// The compute slot to score on: <c>auto</c>, <c>cpu</c> or <c>cuda</c>. If the accelerator is null, the job takes no compute slot and
    /// sends its rows to the serving silos.
    /// </summary>
    [Id(13)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Accelerator { get; init; }

    /// <summary>
    /// Whether the result gets the columns <c>prediction_id</c> and <c>prediction_row</c>, with which to report each row's ground truth.
    /// The model's serving policy needs <c>traffic</c> and <c>watch.quality</c>.
    /// </summary>
    [Id(14)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool PredictionIds { get; init; }

    /// <summary>For a job with <c>rows: new</c>, which rows are new; otherwise null.</summary>
    [Id(15)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ScoringIncrement? Increment { get; init; }
}
