namespace OrleansMl.Contracts.Serving.Limits;

/// <summary>One silo's reservation of a key's quotas, and its last report.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.UsageHolding")]
public sealed record UsageHolding
{
    /// <summary>The silo's process.</summary>
    [Id(0)]
    public required string Instance { get; init; }

    /// <summary>The number of the silo's last report; a repeated report has no effect.</summary>
    [Id(1)]
    public required long Number { get; init; }

    /// <summary>The day to which the reservation applies.</summary>
    [Id(2)]
    public required DateOnly Day { get; init; }

    /// <summary>The requests reserved but not reported as used.</summary>
    [Id(3)]
    public long Requests { get; init; }

    /// <summary>The rows reserved but not reported as used.</summary>
    [Id(4)]
    public long Rows { get; init; }

    /// <summary>The grant for the last report, returned again if the report is repeated.</summary>
    [Id(5)]
    public required UsageGrant Grant { get; init; }

    /// <summary>When the silo last reported.</summary>
    [Id(6)]
    public required DateTimeOffset SeenAt { get; init; }

    /// <summary>Whether the silo released its share of the rate limits with that report.</summary>
    [Id(7)]
    public bool IsReleased { get; init; }
}
