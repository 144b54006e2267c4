namespace OrleansMl.Contracts.Labeling;

/// <summary>A row on which a labeling function votes.</summary>
public sealed record VoteExample
{
    /// <summary>The row's zero-based position in the dataset version.</summary>
    public required long Row { get; init; }

    /// <summary>The class that the function voted for.</summary>
    public required string Vote { get; init; }

    /// <summary>The row's human label; null if the row has no human label or belongs to the test split.</summary>
    public string? Label { get; init; }

    /// <summary>Whether another labeling function votes for a different class on this row.</summary>
    public bool IsConflict { get; init; }

    /// <summary>Some of the row's values, keyed by column name. Long values are truncated.</summary>
    public IReadOnlyDictionary<string, string?> Values { get; init; } =
        new Dictionary<string, string?>();
}
