using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving.Recommendations;

/// <summary>An item of a recommendation.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RecommendedItem")]
public sealed record RecommendedItem
{
    /// <summary>The item's ID.</summary>
    [Id(0)]
    [JsonConverter(typeof(ItemIdConverter))]
    public required string Item { get; init; }

    /// <summary>Higher is better. Scores are comparable only for one history and model version.</summary>
    [Id(1)]
    public required double Score { get; init; }
}
