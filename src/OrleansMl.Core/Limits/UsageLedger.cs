using OrleansMl.Contracts.Serving.Limits;

namespace OrleansMl.Core.Limits;

/// <summary>The usage of an API key or model in the current day and month, together with the quota that silos have reserved.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.UsageLedger")]
public sealed record UsageLedger
{
    /// <summary>The date (UTC) that the counts in <see cref="Today"/> cover.</summary>
    [Id(0)]
    public DateOnly Day { get; init; }

    /// <summary>The day's counts.</summary>
    [Id(1)]
    public UsageCounts Today { get; init; } = new();

    /// <summary>The usage counts for the calendar month that contains <see cref="Day"/>.</summary>
    [Id(2)]
    public UsageCounts Month { get; init; } = new();

    /// <summary>The quota that each silo has reserved.</summary>
    [Id(3)]
    public IReadOnlyList<UsageHolding> Holdings { get; init; } = [];

    /// <summary>The latest revision of the limit policy that a silo has reported.</summary>
    [Id(4)]
    public long Revision { get; init; }

    /// <summary>The most recently reported limit policy.</summary>
    [Id(5)]
    public LimitPolicy Policy { get; init; } = new();
}
