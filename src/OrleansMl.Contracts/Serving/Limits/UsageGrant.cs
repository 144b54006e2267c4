namespace OrleansMl.Contracts.Serving.Limits;

/// <summary>The portion of a key's quotas that a silo may admit.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.UsageGrant")]
public sealed record UsageGrant
{
    /// <summary>The day (UTC) for which the grant is valid.</summary>
    [Id(0)]
    public required DateOnly Day { get; init; }

    /// <summary>The number of additional requests granted; 0 if none remain.</summary>
    [Id(1)]
    public long Requests { get; init; }

    /// <summary>The number of additional rows granted; 0 if none remain.</summary>
    [Id(2)]
    public long Rows { get; init; }

    /// <summary>The seconds until the exhausted quota resets; 0 if none is exhausted.</summary>
    [Id(3)]
    public double ExhaustedSeconds { get; init; }

    /// <summary>The exhausted quota, such as <c>requestsPerDay</c>; empty if there is none.</summary>
    [Id(4)]
    public string Exhausted { get; init; } = "";

    /// <summary>The day's requests that are neither used nor reserved; null if unlimited.</summary>
    [Id(5)]
    public long? DayRequestsLeft { get; init; }

    /// <summary>The month's requests that are neither used nor reserved; null if unlimited.</summary>
    [Id(6)]
    public long? MonthRequestsLeft { get; init; }
}
