using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>Notes on the data that a scoring job read, such as rows that could not be scored and categories not seen in training.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.JobNotes")]
public sealed record JobNotes
{
    /// <summary>
    /// The maximum length of the lists of unscored rows and unseen categories. Items beyond this limit are counted but not listed.
    /// </summary>
    public const int MaxNamed = 20;

    /// <summary>The number of rows without a prediction.</summary>
    [Id(0)]
    public long UnansweredRows { get; init; }

    /// <summary>The first <see cref="MaxNamed"/> rows without a prediction.</summary>
    [Id(1)]
    public IReadOnlyList<UnansweredRow> Unanswered { get; init; } = [];

    /// <summary>The number of values in the scored rows that belong to a category not seen in training.</summary>
    [Id(2)]
    public long UnseenValues { get; init; }

    /// <summary>The first <see cref="MaxNamed"/> distinct categories that were not seen in training.</summary>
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
    /// A warning for each input column whose unit of measurement differs from its unit in the training data. Null if all units match.
    /// </summary>
    [Id(30)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? UnitWarnings { get; init; }
}
