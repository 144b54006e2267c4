namespace OrleansMl.Core.Limits;

/// <summary>The part of an API key's quota that one silo has reserved, with details of the silo's last usage report.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.UsageHolding")]
public sealed record UsageHolding
{
    /// <summary>The ID of the silo's process.</summary>
    [Id(0)]
    public required string Instance { get; init; }

    /// <summary>The sequence number of the silo's last usage report. A usage report that is sent again is not counted twice.</summary>
    [Id(1)]
    public required long Number { get; init; }

    /// <summary>The day to which the reservation applies.</summary>
    [Id(2)]
    public required DateOnly Day { get; init; }

    /// <summary>The number of requests that the silo has reserved from the quota but not yet reported as used.</summary>
    [Id(3)]
    public long Requests { get; init; }

    /// <summary>The number of rows that the silo has reserved from the quota but not yet reported as used.</summary>
    [Id(4)]
    public long Rows { get; init; }

    /// <summary>
    /// The quota granted in response to the silo's last usage report. The same grant is returned if the silo sends its last report
    /// again.
    /// </summary>
    [Id(5)]
    public required UsageGrant Grant { get; init; }

    /// <summary>When the silo last reported.</summary>
    [Id(6)]
    public required DateTimeOffset SeenAt { get; init; }

    /// <summary>
    /// A caller's rate limit is divided among the silos. This value is true if the silo gave up its share when it last reported usage.
    /// </summary>
    [Id(7)]
    public bool IsReleased { get; init; }
}
