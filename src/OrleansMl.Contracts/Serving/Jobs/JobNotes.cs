using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>Notes on the data that a scoring job read, such as rows that could not be scored and categories not seen in training.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.JobNotes")]
public sealed record JobNotes
{
    /// <summary>
    /// The notes list at most this many unscored rows, and at most this many unseen categories. Items beyond this limit are counted but
    /// not listed.
    /// </summary>
    public const int MaxNamed = 20;

    /// <summary>The number of rows without a prediction.</summary>
    [Id(0)]
    public long UnansweredRows { get; init; }

    /// <summary>The first <see cref="MaxNamed"/> rows without a prediction.</summary>
    [Id(1)]
    public IReadOnlyList<UnansweredRow> Unanswered { get; init; } = [];

    /// <summary>How many times the job encountered a category that was not seen in training.</summary>
    [Id(2)]
    public long UnseenValues { get; init; }

    /// <summary>The categories that were not seen in training. The length of the list is limited by <see cref="MaxNamed"/>.</summary>
    [Id(3)]
    public IReadOnlyList<UnseenCategory> Unseen { get; init; } = [];

    /// <summary>A summary of the feature store lookups for the job's rows, or null if the model uses no feature view.</summary>
    [Id(4)]
    public Datasets.FeatureJoinSummary? Features { get; init; }

    /// <summary>The columns in which missing values were imputed.</summary>
    [Id(10)]
    public IReadOnlyList<ImputedColumn> Imputed
    {
        get => field ?? [];
        init;
    }

    /// <summary>
    /// A description of how the dataset's columns were matched to an imported model's inputs. Null if the columns were matched by exact
    /// name.
    /// </summary>
    [Id(20)]
    public string? ColumnMatch { get; init; }

    /// <summary>
    /// The input columns whose unit differed from that in the training data, in a job of release 0.8.0 or earlier. Such a job is now rejected.
    /// </summary>
    [Id(30)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? UnitWarnings { get; init; }

    /// <summary>A warning that the job scored rows of a blocked dataset version, or null if it did not.</summary>
    [Id(40)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? BlockedDataWarning { get; init; }

    /// <summary>Sentences that name the compute slots that scored rows, and say why a GPU was not used. Null if the serving silos scored all rows.</summary>
    [Id(50)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Compute { get; init; }

    /// <summary>The number of scored values that are far outside everything seen in training.</summary>
    [Id(51)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long ImplausibleValues { get; init; }

    /// <summary>The note on the first of those values, or null.</summary>
    [Id(52)]
    public string? FirstImplausible { get; init; }

    /// <summary>For a job with <c>rows: new</c>, a sentence about which rows were new.</summary>
    [Id(53)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Increment { get; init; }
}
