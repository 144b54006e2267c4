using System.Globalization;
using OrleansMl.Contracts.Serving.Recommendations;

namespace OrleansMl.Gateway.Serving.Recommendations;

/// <summary>The recommended items.</summary>
internal sealed record RecommendResult
{
    /// <summary>The model.</summary>
    public required string Model { get; init; }

    /// <summary>The version that served the request.</summary>
    public required int Version { get; init; }

    /// <summary>The items, the best first.</summary>
    public required IReadOnlyList<ScoredItem> Items { get; init; }

    /// <summary>The number of events that the list is based on.</summary>
    public required long Events { get; init; }

    /// <summary>Whether the list depends on a history. Otherwise it holds popular items.</summary>
    public required bool Personalized { get; init; }

    /// <summary>The ID with which the chosen item is reported, if a traffic policy routed the request.</summary>
    public string? PredictionId { get; init; }

    public static RecommendResult Of(RecommendationResponse response, bool[] areIntegers) =>
        new()
        {
            Model = response.Model,
            Version = response.Version,
            Items =
            [
                .. response.Items.Zip(areIntegers, (each, isInteger) =>
                    new ScoredItem
                    {
                        Item = isInteger
                            ? long.Parse(each.Item, CultureInfo.InvariantCulture)
                            : each.Item,
                        Score = each.Score,
                    }
                ),
            ],
            Events = response.Events,
            Personalized = response.Personalized,
            PredictionId = response.PredictionId,
        };

    /// <summary>An item and its score.</summary>
    internal sealed record ScoredItem
    {
        /// <summary>The item's ID: an integer if the dataset's item column holds integers, and otherwise a string.</summary>
        public required object Item { get; init; }

        /// <summary>Higher is better. Scores are comparable only for one history and model version.</summary>
        public required double Score { get; init; }
    }
}
