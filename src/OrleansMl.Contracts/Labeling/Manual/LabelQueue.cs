namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>Rows to label or review, most useful first.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LabelQueue")]
public sealed record LabelQueue
{
    /// <summary>The maximum number of rows that one request returns.</summary>
    public const int MaxRows = 200;

    /// <summary>The labeling's classes.</summary>
    [Id(0)]
    public required IReadOnlyList<string> Classes { get; init; }

    /// <summary>The columns that are returned for each row, in the same order as in the dataset.</summary>
    [Id(1)]
    public required IReadOnlyList<string> Columns { get; init; }

    /// <summary>The rows to label or review; empty if no rows are left.</summary>
    [Id(2)]
    public required IReadOnlyList<QueuedRow> Rows { get; init; }

    /// <summary>Notes on how the rows were selected, for example that a limit was reached or that the requested order could not be used.</summary>
    [Id(3)]
    public IReadOnlyList<string> Notes { get; init; } = [];
}
