namespace OrleansMl.Core.Serving.Statistics;

/// <summary>The requests to a model version on this silo since they were last collected.</summary>
/// <param name="Latencies">The successful requests, by bucket of <see cref="Traffic.LatencyHistogram"/>.</param>
/// <param name="Failed">The number of failed requests.</param>
/// <param name="LastAt">When the last request ended.</param>
public sealed record RequestCounts(
    IReadOnlyList<long> Latencies,
    long Failed,
    DateTimeOffset LastAt
)
{
    /// <summary>The number of requests that were rejected as invalid.</summary>
    public long Rejected { get; init; }
}
