using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>Notes on the rows of a job.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.JobNotes")]
public sealed record JobNotes
{
    /// <summary>
    /// The maximum number of listed rows and categories. The counts also include the rows and categories that are not listed.
    /// </summary>
    public const int MaxNamed = 20;

    /// <summary>The number of rows without a prediction.</summary>
    [Id(0)]
    public long UnansweredRows { get; init; }

    /// <summary>The first <see cref="MaxNamed"/> rows without a prediction.</summary>
    [Id(1)]
    public IReadOnlyList<UnansweredRow> Unanswered { get; init; } = [];

    /// <summary>The number of values not seen in training, in rows that were scored.</summary>
    [Id(2)]
    public long UnseenValues { get; init; }

    /// <summary>The first <see cref="MaxNamed"/> distinct unseen values.</summary>
    [Id(3)]
    public IReadOnlyList<UnseenCategory> Unseen { get; init; } = [];

    /// <summary>A summary of the feature lookup for the rows; null if the model uses no feature view.</summary>
    [Id(4)]
    public Datasets.FeatureJoinSummary? Features { get; init; }

    /// <summary>The columns in which missing values were imputed.</summary>
    [Id(10)]
    public IReadOnlyList<ImputedColumn> Imputed
    {
        get => field ?? [];
        init;
    }

    /// <summary>How columns were matched to an imported model's inputs, if not by their exact names; otherwise null.</summary>
    [Id(20)]
    public string? ColumnMatch { get; init; }

    /// <summary>A message for each input column whose unit differs from its unit in the training data; null if there is none.</summary>
    [Id(30)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? UnitWarnings { get; init; }
}
