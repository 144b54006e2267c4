namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>A row to label or review.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.QueuedRow")]
public sealed record QueuedRow
{
    /// <summary>The row's ID, which stays the same in later dataset versions.</summary>
    [Id(0)]
    public required string Id { get; init; }

    /// <summary>The row's split: train, validation or test.</summary>
    [Id(1)]
    public required string Split { get; init; }

    /// <summary>The reason why the row was selected for labeling or review.</summary>
    [Id(2)]
    public required string Reason { get; init; }

    /// <summary>
    /// The row's values as strings, keyed by column name. A missing value is null. Strings are truncated after 10,000 characters, and
    /// vectors after 8 elements. A truncated value ends with an ellipsis.
    /// </summary>
    [Id(3)]
    public required IReadOnlyDictionary<string, string?> Values { get; init; }

    /// <summary>The row's images, taken from the dataset's image columns.</summary>
    [Id(4)]
    public IReadOnlyList<RowImage> Images { get; init; } = [];

    /// <summary>The current label of a row that is offered for review; null if the annotators' labels are tied.</summary>
    [Id(5)]
    public string? Label { get; init; }

    /// <summary>
    /// The class that a classifier predicts for a row under review. Set only if the prediction differs from the row's label. The
    /// classifier is trained without this row.
    /// </summary>
    [Id(6)]
    public string? Suggested { get; init; }

    /// <summary>The label that each annotator gave to the row. Provided when the row is offered for review.</summary>
    [Id(7)]
    public IReadOnlyList<AnnotatorLabel> Annotators { get; init; } = [];
}
