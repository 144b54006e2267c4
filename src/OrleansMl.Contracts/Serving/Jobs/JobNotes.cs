namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>What a job has to say about its rows.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.JobNotes")]
public sealed record JobNotes
{
    /// <summary>Rows and categories that are named; the counts are of all.</summary>
    public const int MaxNamed = 20;

    /// <summary>Rows without an answer.</summary>
    [Id(0)]
    public long UnansweredRows { get; init; }

    /// <summary>The first <see cref="MaxNamed"/> of them.</summary>
    [Id(1)]
    public IReadOnlyList<UnansweredRow> Unanswered { get; init; } = [];

    /// <summary>Values that training never saw, in rows that were answered.</summary>
    [Id(2)]
    public long UnseenValues { get; init; }

    /// <summary>The first <see cref="MaxNamed"/> different ones.</summary>
    [Id(3)]
    public IReadOnlyList<UnseenCategory> Unseen { get; init; } = [];

    /// <summary>How the rows got their features; null: the model uses no feature view.</summary>
    [Id(4)]
    public Datasets.FeatureJoinSummary? Features { get; init; }

    /// <summary>The columns in which missing values were imputed.</summary>
    [Id(10)]
    public IReadOnlyList<ImputedColumn> Imputed
    {
        get => field ?? [];
        init;
    }
}
