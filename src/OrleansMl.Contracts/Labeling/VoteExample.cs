namespace OrleansMl.Contracts.Labeling;

/// <summary>A row on which a labeling function votes.</summary>
public sealed record VoteExample
{
    /// <summary>The row's position in the dataset version, from 0.</summary>
    public required long Row { get; init; }

    /// <summary>The class that the function voted for.</summary>
    public required string Vote { get; init; }

    /// <summary>The row's label from people; null if the row has none or is in the test split.</summary>
    public string? Label { get; init; }

    /// <summary>Whether another function votes for a different class.</summary>
    public bool IsConflict { get; init; }

    /// <summary>Some of the row's values by column. Long values are shortened.</summary>
    public IReadOnlyDictionary<string, string?> Values { get; init; } =
        new Dictionary<string, string?>();
}
