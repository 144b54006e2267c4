namespace OrleansMl.Core.Limits;

/// <summary>The portion of an API key's daily and monthly quotas that is reserved for one silo to use.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.UsageGrant")]
public sealed record UsageGrant
{
    /// <summary>The day (UTC) for which the grant is valid.</summary>
    [Id(0)]
    public required DateOnly Day { get; init; }

    /// <summary>The number of additional requests that the silo may admit, or 0 if no request quota remains.</summary>
    [Id(1)]
    public long Requests { get; init; }

    /// <summary>The number of additional rows that the silo may admit, or 0 if no row quota remains.</summary>
    [Id(2)]
    public long Rows { get; init; }

    /// <summary>The number of seconds until the exhausted quota resets, or 0 if no quota is exhausted.</summary>
    [Id(3)]
    public double ExhaustedSeconds { get; init; }

    /// <summary>The name of the exhausted quota, such as <c>requestsPerDay</c>, or an empty string if no quota is exhausted.</summary>
    [Id(4)]
    public string Exhausted { get; init; } = "";

    /// <summary>
    /// The number of requests left in the daily quota, excluding those that silos have reserved. Null if there is no daily request
    /// quota.
    /// </summary>
    [Id(5)]
    public long? DayRequestsLeft { get; init; }

    /// <summary>
    /// The number of requests left in the monthly quota, excluding those that silos have reserved. Null if there is no monthly
    /// request quota.
    /// </summary>
    [Id(6)]
    public long? MonthRequestsLeft { get; init; }
}
