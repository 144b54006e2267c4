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

    /// <summary>Why the row was chosen.</summary>
    [Id(2)]
    public required string Reason { get; init; }

    /// <summary>The values by column, as text; null if missing. Texts end with an ellipsis after 10,000 characters, and vectors after 8 elements.</summary>
    [Id(3)]
    public required IReadOnlyDictionary<string, string?> Values { get; init; }

    /// <summary>The values of image columns.</summary>
    [Id(4)]
    public IReadOnlyList<RowImage> Images { get; init; } = [];

    /// <summary>In a review, the row's current label; null for a tie.</summary>
    [Id(5)]
    public string? Label { get; init; }

    /// <summary>In a review, the class that a classifier trained on the other rows predicts, if it differs.</summary>
    [Id(6)]
    public string? Suggested { get; init; }

    /// <summary>In a review, each person's label.</summary>
    [Id(7)]
    public IReadOnlyList<AnnotatorLabel> Annotators { get; init; } = [];
}
