using OrleansMl.Contracts.Serving.Limits;

namespace OrleansMl.Core.Limits;

/// <summary>A silo's usage since its last report, and the quota that it needs.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.UsageReport")]
public sealed record UsageReport
{
    /// <summary>The ID of the silo's process.</summary>
    [Id(0)]
    public required string Instance { get; init; }

    /// <summary>The report's sequence number, which stays the same when the report is retried.</summary>
    [Id(1)]
    public required long Number { get; init; }

    /// <summary>The day on which the reported quota was reserved.</summary>
    [Id(2)]
    public DateOnly Day { get; init; }

    /// <summary>The usage.</summary>
    [Id(3)]
    public required UsageCounts Used { get; init; }

    /// <summary>The unused request quota that the silo is giving back.</summary>
    [Id(4)]
    public long ReturnedRequests { get; init; }

    /// <summary>The unused row quota that the silo is giving back.</summary>
    [Id(5)]
    public long ReturnedRows { get; init; }

    /// <summary>The number of requests that the silo wants to reserve from the quota, based on its expected demand.</summary>
    [Id(6)]
    public long WantedRequests { get; init; }

    /// <summary>The number of rows that the silo wants to reserve from the quota.</summary>
    [Id(7)]
    public long WantedRows { get; init; }

    /// <summary>How much request quota the silo must get before it can serve a caller who is waiting.</summary>
    [Id(8)]
    public long NeededRequests { get; init; }

    /// <summary>How much row quota the silo must get before it can serve a caller who is waiting.</summary>
    [Id(9)]
    public long NeededRows { get; init; }
}
