using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Serving.Rankings;

/// <summary>A request's candidates, ordered by a model.</summary>
public sealed record RankResponse
{
    /// <summary>The model.</summary>
    public required string Model { get; init; }

    /// <summary>The version that served the request.</summary>
    public required int Version { get; init; }

    /// <summary>The candidates, the best first. Equal scores keep the request's order.</summary>
    public required IReadOnlyList<RankedCandidate> Ranking { get; init; }

    /// <summary>A summary of the feature store lookups, or null if no feature was looked up.</summary>
    public FeatureJoinSummary? Features { get; init; }

    /// <summary>A warning for each column with categories that training did not see; null if there are none.</summary>
    public IReadOnlyList<string>? Warnings { get; init; }

    /// <summary>
    /// The ID with which to report outcomes, whose row is the candidate's <see cref="RankedCandidate.Index"/>. Null unless a traffic policy applies.
    /// </summary>
    public string? PredictionId { get; init; }
}
