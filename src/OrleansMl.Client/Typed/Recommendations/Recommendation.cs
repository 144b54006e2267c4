namespace OrleansMl.Client.Typed.Recommendations;

/// <summary>The recommended items.</summary>
/// <typeparam name="TItem">The type of an item's ID.</typeparam>
public sealed record Recommendation<TItem>
{
    /// <summary>The items, the best first.</summary>
    public required IReadOnlyList<TItem> Items { get; init; }

    /// <summary>Each item's score. Scores are comparable only for one history and model version.</summary>
    public required IReadOnlyList<double> Scores { get; init; }

    /// <summary>The number of events that the list is based on.</summary>
    public required long Events { get; init; }

    /// <summary>The version that served the request.</summary>
    public required int Version { get; init; }

    /// <summary>The ID with which the chosen item is reported; null if outcomes are not tracked.</summary>
    public string? Id { get; init; }

    /// <summary>Whether the list depends on a history. Otherwise it holds popular items.</summary>
    public bool Personalized => Events > 0;
}
