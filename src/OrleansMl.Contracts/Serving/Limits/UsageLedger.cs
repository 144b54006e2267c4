namespace OrleansMl.Contracts.Serving.Limits;

/// <summary>The usage of a key or model in the current day and month, and the silos' reservations.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.UsageLedger")]
public sealed record UsageLedger
{
    /// <summary>The day (UTC) of <see cref="Today"/>.</summary>
    [Id(0)]
    public DateOnly Day { get; init; }

    /// <summary>The day's counts.</summary>
    [Id(1)]
    public UsageCounts Today { get; init; } = new();

    /// <summary>The counts for the month that contains the day.</summary>
    [Id(2)]
    public UsageCounts Month { get; init; } = new();

    /// <summary>The silos' reservations.</summary>
    [Id(3)]
    public IReadOnlyList<UsageHolding> Holdings { get; init; } = [];

    /// <summary>The latest reported policy revision.</summary>
    [Id(4)]
    public long Revision { get; init; }

    /// <summary>The most recently reported limit policy.</summary>
    [Id(5)]
    public LimitPolicy Policy { get; init; } = new();
}
