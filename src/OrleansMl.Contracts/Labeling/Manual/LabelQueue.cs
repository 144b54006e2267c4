namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>Rows to label or review, most useful first.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LabelQueue")]
public sealed record LabelQueue
{
    /// <summary>The most rows that one request returns.</summary>
    public const int MaxRows = 200;

    /// <summary>The labeling's classes.</summary>
    [Id(0)]
    public required IReadOnlyList<string> Classes { get; init; }

    /// <summary>The keys of each row's values, in the dataset's order.</summary>
    [Id(1)]
    public required IReadOnlyList<string> Columns { get; init; }

    /// <summary>The rows; empty if none are left.</summary>
    [Id(2)]
    public required IReadOnlyList<QueuedRow> Rows { get; init; }

    /// <summary>Limits and fallbacks that affected the selection.</summary>
    [Id(3)]
    public IReadOnlyList<string> Notes { get; init; } = [];
}
