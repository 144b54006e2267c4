using System.Text.Json.Serialization;
using OrleansMl.Contracts.Connections;

namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>A request to score a dataset with a model. The exact versions of both are determined when the job is submitted.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.BatchAsk")]
public sealed record BatchScoringRequest
{
    /// <summary>The model's name.</summary>
    [Id(0)]
    public required string Model { get; init; }

    /// <summary>
    /// The model version to use: a version number, an alias or <c>latest</c>. An empty string selects the version that is served by
    /// default, ignoring any traffic split.
    /// </summary>
    [Id(1)]
    public string Reference { get; init; } = "";

    /// <summary>The dataset's name.</summary>
    [Id(2)]
    public required string Dataset { get; init; }

    /// <summary>The dataset version to score, or null for the latest version.</summary>
    [Id(3)]
    public int? DatasetVersion { get; init; }

    /// <summary>The dataset split to score (<c>train</c>, <c>validation</c> or <c>test</c>), or null to score all rows.</summary>
    [Id(4)]
    public string? Split { get; init; }

    /// <summary>The dataset columns to copy into the result, next to the model's outputs.</summary>
    [Id(5)]
    public IReadOnlyList<string> Keep { get; init; } = [];

    /// <summary>The prefix for the names of output columns; at most 50 characters.</summary>
    [Id(6)]
    public string Prefix { get; init; } = "";

    /// <summary>
    /// The output dataset. The job stores the scored rows as a new version of this dataset. If no output dataset is given, the job
    /// produces files to download.
    /// </summary>
    [Id(7)]
    public string? Output { get; init; }

    /// <summary>
    /// The number of rows between progress checkpoints, 1 to 1,000,000. If null, OrleansMl chooses a value based on how many rows there
    /// are and how large they are.
    /// </summary>
    [Id(8)]
    public int? ChunkRows { get; init; }

    /// <summary>
    /// How long the result is retained after the job ends, 1 minute to 3,650 days. Null selects the silo's default retention period.
    /// </summary>
    [Id(9)]
    public TimeSpan? KeepFor { get; init; }

    /// <summary>The table or bucket that also receives the results, if any.</summary>
    [Id(10)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ScoringDestination? WriteTo { get; init; }

    /// <summary>
    /// The compute slot to score on: <c>auto</c>, <c>cpu</c> or <c>cuda</c>. If the accelerator is null, the job takes no compute slot and
    /// sends its rows to the serving silos.
    /// </summary>
    [Id(11)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Accelerator { get; init; }

    /// <summary>
    /// Whether the result gets the columns <c>prediction_id</c> and <c>prediction_row</c>, with which to report each row's ground truth.
    /// The model's serving policy needs <c>traffic</c> and <c>watch.quality</c>.
    /// </summary>
    [Id(12)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool PredictionIds { get; init; }

    /// <summary>
    /// Whether to score only the rows that <see cref="Output"/> has no scores for yet, and to append them to it.
    /// </summary>
    [Id(13)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool NewRows { get; init; }
}
