namespace OrleansMl.Contracts.Serving.Limits;

/// <summary>
/// The HTTP response with the usage of an API key or model. Silos report usage periodically, so the counts lag by up to
/// <c>Limits:FlushSeconds</c> (10 seconds by default).
/// </summary>
public sealed record UsageResponse
{
    /// <summary>The ID of the API key, or the name of the model, whose usage is reported.</summary>
    public required string Subject { get; init; }

    /// <summary>The limits of the API key or model, or null if it has no limits.</summary>
    public LimitPolicy? Limits { get; init; }

    /// <summary>Whether the limits are the cluster's default.</summary>
    public bool IsDefault { get; init; }

    /// <summary>The date (UTC) that the counts in <see cref="Today"/> cover.</summary>
    public required DateOnly Day { get; init; }

    /// <summary>The day's counts.</summary>
    public required UsageCounts Today { get; init; }

    /// <summary>The usage counts for the calendar month that contains <see cref="Day"/>.</summary>
    public required UsageCounts Month { get; init; }

    /// <summary>The number of requests that silos have reserved from the quota but not yet reported as used.</summary>
    public long ReservedRequests { get; init; }

    /// <summary>The number of rows that silos have reserved from the quota but not yet reported as used.</summary>
    public long ReservedRows { get; init; }

    /// <summary>
    /// How much of each quota is left, after subtracting what has been used and what silos have reserved. A quota that is null is
    /// unlimited.
    /// </summary>
    public required RemainingQuota Remaining { get; init; }
}
