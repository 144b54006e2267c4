namespace OrleansMl.Contracts.Serving.Limits;

/// <summary>The usage counts of an API key or model for one day or month.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.UsageCounts")]
public sealed record UsageCounts
{
    /// <summary>The number of admitted requests, regardless of their outcome.</summary>
    [Id(0)]
    public long Requests { get; init; }

    /// <summary>The number of prediction rows in the admitted requests.</summary>
    [Id(1)]
    public long Rows { get; init; }

    /// <summary>The total body size of the admitted requests in bytes.</summary>
    [Id(2)]
    public long Bytes { get; init; }

    /// <summary>The number of requests rejected by a limit or quota.</summary>
    [Id(3)]
    public long Refused { get; init; }

    /// <summary>
    /// The amount of request quota lost in silo failures. Silos reserve quota in advance, and a failed silo cannot return its
    /// reservation. Lost quota counts as used.
    /// </summary>
    [Id(4)]
    public long LostRequests { get; init; }

    /// <summary>
    /// The amount of row quota lost in silo failures. Silos reserve quota in advance, and a failed silo cannot return its reservation.
    /// </summary>
    [Id(5)]
    public long LostRows { get; init; }
}
