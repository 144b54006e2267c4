namespace OrleansMl.Contracts.Serving;

/// <summary>Statistics on the requests to a model version in the last five minutes, on one silo or on all silos.</summary>
/// <param name="Answered">The count and duration of successful requests.</param>
/// <param name="Failed">The number of failed requests.</param>
/// <param name="SlowestNanoseconds">The highest 99th-percentile latency of any silo, or 0 if no request succeeded.</param>
[GenerateSerializer, Immutable]
[Alias("oml.RecentCalls")]
public readonly record struct RecentCalls(
    [property: Id(0)] DurationStatistics Answered,
    [property: Id(1)] long Failed,
    [property: Id(2)] long SlowestNanoseconds
)
{
    /// <summary>The number of requests that were rejected as invalid.</summary>
    [Id(3)]
    public long Rejected { get; init; }

    /// <summary>The reason of a recent rejection, in words; null if there is none.</summary>
    [Id(4)]
    public string? LastRejection { get; init; }

    /// <summary>Combines the statistics of two silos or versions.</summary>
    public static RecentCalls operator +(RecentCalls a, RecentCalls b) =>
        new(
            a.Answered + b.Answered,
            a.Failed + b.Failed,
            Math.Max(a.SlowestNanoseconds, b.SlowestNanoseconds)
        )
        {
            Rejected = a.Rejected + b.Rejected,
            LastRejection = a.Rejected >= b.Rejected ? a.LastRejection : b.LastRejection,
        };

    /// <summary>Combines the statistics of two silos or versions.</summary>
    public static RecentCalls Add(RecentCalls a, RecentCalls b) => a + b;
}
