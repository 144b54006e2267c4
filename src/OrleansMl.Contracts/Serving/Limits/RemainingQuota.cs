namespace OrleansMl.Contracts.Serving.Limits;

/// <summary>The remaining daily and monthly quotas of an API key or model. A quota that is null is unlimited.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.QuotaRest")]
public sealed record RemainingQuota
{
    /// <summary>The number of requests left in today's quota.</summary>
    [Id(0)]
    public long? RequestsToday { get; init; }

    /// <summary>The number of rows left in today's quota.</summary>
    [Id(1)]
    public long? RowsToday { get; init; }

    /// <summary>The number of requests left in this month's quota.</summary>
    [Id(2)]
    public long? RequestsThisMonth { get; init; }

    /// <summary>The number of rows left in this month's quota.</summary>
    [Id(3)]
    public long? RowsThisMonth { get; init; }
}
