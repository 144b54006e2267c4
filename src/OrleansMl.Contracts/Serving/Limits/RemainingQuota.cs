using System.Diagnostics.CodeAnalysis;

namespace OrleansMl.Contracts.Serving.Limits;

/// <summary>The remaining quotas; null means unlimited.</summary>
public sealed record RemainingQuota
{
    /// <summary>The remaining requests for the day.</summary>
    public long? RequestsToday { get; init; }

    /// <summary>The remaining rows for the day.</summary>
    public long? RowsToday { get; init; }

    /// <summary>The remaining requests for the month.</summary>
    public long? RequestsThisMonth { get; init; }

    /// <summary>The remaining rows for the month.</summary>
    public long? RowsThisMonth { get; init; }

    /// <summary>Converts from this type's earlier name.</summary>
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

    /// <summary>Converts to this type's earlier name.</summary>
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
