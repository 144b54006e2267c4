using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Limits;

/// <summary>
/// The cluster-wide rate limits and quotas of an API key or a model. A model's limits apply to all its callers combined. A limit that
/// is omitted is not enforced. Usage is counted even if the policy sets no limits. Row limits count the rows in each request, so a
/// batch of 32 counts as 32. If the model has no batch dimension, each request counts as one row. Byte limits count the size of the
/// request body.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.LimitPolicy")]
public sealed record LimitPolicy
{
    /// <summary>The maximum number of requests per second, above 0 and at most 1,000,000.</summary>
    [Id(0)]
    [Range(0, 1e6, Above = true)]
    public double? RequestsPerSecond { get; init; }

    /// <summary>
    /// The maximum number of requests in a burst, 1 to 10,000,000. The default is the number of requests allowed per second, but at
    /// least 1.
    /// </summary>
    [Id(1)]
    [Range(1, 1e7)]
    public double? RequestBurst { get; init; }

    /// <summary>The maximum number of rows to predict per second, above 0 and at most 1,000,000,000.</summary>
    [Id(2)]
    [Range(0, 1e9, Above = true)]
    public double? RowsPerSecond { get; init; }

    /// <summary>
    /// The maximum number of rows in a burst, 1 to 1,000,000,000. A request with more rows than the burst size is rejected with HTTP
    /// 400. The default is the number of rows allowed per second, but at least 1.
    /// </summary>
    [Id(3)]
    [Range(1, 1e9)]
    public double? RowBurst { get; init; }

    /// <summary>The maximum number of bytes per second in request bodies, above 0 and at most 1e12.</summary>
    [Id(4)]
    [Range(0, 1e12, Above = true)]
    public double? BytesPerSecond { get; init; }

    /// <summary>
    /// The maximum number of bytes in a burst, 1 to 1e12. A request whose body exceeds the burst size is rejected with HTTP 413. The
    /// default is the number of bytes allowed per second, but at least 1.
    /// </summary>
    [Id(5)]
    [Range(1, 1e12)]
    public double? ByteBurst { get; init; }

    /// <summary>
    /// The maximum number of concurrent requests, 1 to 1,000,000. The limit is divided among the silos, but each silo may run at
    /// least one request.
    /// </summary>
    [Id(6)]
    [Range(1, 1_000_000)]
    public int? ConcurrentRequests { get; init; }

    /// <summary>The maximum number of requests per calendar day (UTC), 0 to 1e15.</summary>
    [Id(7)]
    [Range(0, 1e15)]
    public long? RequestsPerDay { get; init; }

    /// <summary>The maximum number of requests per calendar month (UTC), 0 to 1e15.</summary>
    [Id(8)]
    [Range(0, 1e15)]
    public long? RequestsPerMonth { get; init; }

    /// <summary>The maximum number of rows to predict per calendar day (UTC), 0 to 1e15.</summary>
    [Id(9)]
    [Range(0, 1e15)]
    public long? RowsPerDay { get; init; }

    /// <summary>The maximum number of rows to predict per calendar month (UTC), 0 to 1e15.</summary>
    [Id(10)]
    [Range(0, 1e15)]
    public long? RowsPerMonth { get; init; }

    /// <summary>
    /// Whether the API key's requests are rejected before other requests when the gateway is near capacity. Default false.
    /// </summary>
    [Id(11)]
    public bool LowPriority { get; init; }

    /// <summary>Returns whether any daily or monthly quota is set.</summary>
    public bool HasQuotas() =>
        RequestsPerDay is not null
        || RequestsPerMonth is not null
        || RowsPerDay is not null
        || RowsPerMonth is not null;
}
