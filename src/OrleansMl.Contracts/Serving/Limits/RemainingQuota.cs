using System.Diagnostics.CodeAnalysis;

namespace OrleansMl.Contracts.Serving.Limits;

/// <summary>The remaining daily and monthly quotas of an API key or model. A quota that is null is unlimited.</summary>
public sealed record RemainingQuota
{
    /// <summary>The number of requests left in today's quota.</summary>
    public long? RequestsToday { get; init; }

    /// <summary>The number of rows left in today's quota.</summary>
    public long? RowsToday { get; init; }

    /// <summary>The number of requests left in this month's quota.</summary>
    public long? RequestsThisMonth { get; init; }

    /// <summary>The number of rows left in this month's quota.</summary>
    public long? RowsThisMonth { get; init; }

    /// <summary>Converts from the equivalent type that earlier releases used.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator RemainingQuota?(QuotaRest? value) =>
        value is null
            ? null
            : new()
            {
                RequestsToday = value.RequestsToday,
                RowsToday = value.RowsToday,
                RequestsThisMonth = value.RequestsThisMonth,
                RowsThisMonth = value.RowsThisMonth,
            };

    /// <summary>Converts to the equivalent type that earlier releases used.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator QuotaRest?(RemainingQuota? value) =>
        value is null
            ? null
            : new()
            {
                RequestsToday = value.RequestsToday,
                RowsToday = value.RowsToday,
                RequestsThisMonth = value.RequestsThisMonth,
                RowsThisMonth = value.RowsThisMonth,
            };
}
