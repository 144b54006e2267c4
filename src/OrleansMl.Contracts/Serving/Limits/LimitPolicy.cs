using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Limits;

/// <summary>
/// The cluster-wide limits of an API key, or of a model across all its callers. An omitted value is unlimited; a policy without
/// limits only counts usage. A request's row count is the length of its model's batch dimension, or 1 if there is none; its byte
/// count is the size of its body.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.LimitPolicy")]
public sealed record LimitPolicy
{
    /// <summary>Requests per second, above 0 and at most 1,000,000.</summary>
    [Id(0)]
    [Range(0, 1e6, Above = true)]
    public double? RequestsPerSecond { get; init; }

    /// <summary>The burst size in requests, 1 to 10,000,000. Default: one second's worth, at least 1.</summary>
    [Id(1)]
    [Range(1, 1e7)]
    public double? RequestBurst { get; init; }

    /// <summary>Prediction rows per second, above 0 and at most 1,000,000,000.</summary>
    [Id(2)]
    [Range(0, 1e9, Above = true)]
    public double? RowsPerSecond { get; init; }

    /// <summary>The burst size in rows, 1 to 1,000,000,000; a larger request is rejected with 400. Default: one second's worth, at least 1.</summary>
    [Id(3)]
    [Range(1, 1e9)]
    public double? RowBurst { get; init; }

    /// <summary>Request body bytes per second, above 0 and at most 1e12.</summary>
    [Id(4)]
    [Range(0, 1e12, Above = true)]
    public double? BytesPerSecond { get; init; }

    /// <summary>The burst size in bytes, 1 to 1e12; a larger request is rejected with 413. Default: one second's worth, at least 1.</summary>
    [Id(5)]
    [Range(1, 1e12)]
    public double? ByteBurst { get; init; }

    /// <summary>The maximum number of concurrent requests, 1 to 1,000,000. Each silo gets a share of at least 1.</summary>
    [Id(6)]
    [Range(1, 1_000_000)]
    public int? ConcurrentRequests { get; init; }

    /// <summary>Requests per calendar day (UTC), 0 to 1e15.</summary>
    [Id(7)]
    [Range(0, 1e15)]
    public long? RequestsPerDay { get; init; }

    /// <summary>Requests per calendar month (UTC), 0 to 1e15.</summary>
    [Id(8)]
    [Range(0, 1e15)]
    public long? RequestsPerMonth { get; init; }

    /// <summary>Rows per calendar day (UTC), 0 to 1e15.</summary>
    [Id(9)]
    [Range(0, 1e15)]
    public long? RowsPerDay { get; init; }

    /// <summary>Rows per calendar month (UTC), 0 to 1e15.</summary>
    [Id(10)]
    [Range(0, 1e15)]
    public long? RowsPerMonth { get; init; }

    /// <summary>Whether the key's requests are rejected first when the gateway is near capacity. Default false.</summary>
    [Id(11)]
    public bool LowPriority { get; init; }

    /// <summary>Returns whether any daily or monthly quota is set.</summary>
    public bool HasQuotas() =>
        RequestsPerDay is not null
        || RequestsPerMonth is not null
        || RowsPerDay is not null
        || RowsPerMonth is not null;
}
