namespace OrleansMl.Contracts.Serving.Recommendations;

/// <summary>Asks for the best items for a user, for a history, or for both. Integer IDs are written as their digits.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RecommendationRequest")]
public sealed record RecommendationRequest
{
    /// <summary>The user whose stored events count. An unknown user gets popular items.</summary>
    [Id(0)]
    public string? User { get; init; }

    /// <summary>Up to 100,000 events, which count in addition to those of <see cref="User"/>. It may be empty.</summary>
    [Id(1)]
    public IReadOnlyList<ItemEvent>? History { get; init; }

    /// <summary>The number of items, from 1 to 1,000. Default: 10, or all <see cref="Candidates"/>.</summary>
    [Id(2)]
    public int? Top { get; init; }

    /// <summary>Up to 100,000 items to leave out.</summary>
    [Id(3)]
    public IReadOnlyList<string>? Exclude { get; init; }

    /// <summary>Up to 100,000 items to choose from; null for all. Unknown ones come last.</summary>
    [Id(4)]
    public IReadOnlyList<string>? Candidates { get; init; }

    /// <summary>Whether the list may include items that the user has taken. Default: as the model was trained.</summary>
    [Id(5)]
    public bool? Repeats { get; init; }
}
