namespace OrleansMl.Contracts.Serving.Recommendations;

/// <summary>The recommended items.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RecommendationResponse")]
public sealed record RecommendationResponse
{
    /// <summary>The model.</summary>
    [Id(0)]
    public required string Model { get; init; }

    /// <summary>The version that served the request.</summary>
    [Id(1)]
    public required int Version { get; init; }

    /// <summary>The items, the best first.</summary>
    [Id(2)]
    public required IReadOnlyList<RecommendedItem> Items { get; init; }

    /// <summary>The number of events that the list is based on. Events with items that the model does not know are not counted.</summary>
    [Id(3)]
    public required long Events { get; init; }

    /// <summary>The ID with which the chosen item is reported; null if no traffic policy routed the request.</summary>
    [Id(4)]
    public string? PredictionId { get; init; }

    /// <summary>Whether the list depends on a history. Otherwise it holds popular items.</summary>
    public bool Personalized => Events > 0;
}
