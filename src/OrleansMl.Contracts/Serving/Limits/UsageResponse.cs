using System.Diagnostics.CodeAnalysis;

namespace OrleansMl.Contracts.Serving.Limits;

/// <summary>The HTTP response with the usage of a key or model. The counts are reported by silos and lag by up to the flush interval.</summary>
public sealed record UsageResponse
{
    /// <summary>The key's id or the model's name.</summary>
    public required string Subject { get; init; }

    /// <summary>The subject's limits; null if there are none.</summary>
    public LimitPolicy? Limits { get; init; }

    /// <summary>Whether the limits are the cluster's default.</summary>
    public bool IsDefault { get; init; }

    /// <summary>The day (UTC) of <see cref="Today"/>.</summary>
    public required DateOnly Day { get; init; }

    /// <summary>The day's counts.</summary>
    public required UsageCounts Today { get; init; }

    /// <summary>The counts for the month that contains the day.</summary>
    public required UsageCounts Month { get; init; }

    /// <summary>The requests that silos have reserved but not reported as used.</summary>
    public long ReservedRequests { get; init; }

    /// <summary>The rows that silos have reserved but not reported as used.</summary>
    public long ReservedRows { get; init; }

    /// <summary>The quotas that are neither used nor reserved; a null member is unlimited.</summary>
    public required RemainingQuota Remaining { get; init; }

    /// <summary>Converts from this type's earlier name.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator UsageResponse?(UsageAnswer? value) =>
        value is null
            ? null
            : new()
            {
                Subject = value.Subject,
                Limits = value.Limits,
                IsDefault = value.IsDefault,
                Day = value.Day,
                Today = value.Today,
                Month = value.Month,
                ReservedRequests = value.ReservedRequests,
                ReservedRows = value.ReservedRows,
                Remaining = value.Remaining,
            };

    /// <summary>Converts to this type's earlier name.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator UsageAnswer?(UsageResponse? value) =>
        value is null
            ? null
            : new()
            {
                Subject = value.Subject,
                Limits = value.Limits,
                IsDefault = value.IsDefault,
                Day = value.Day,
                Today = value.Today,
                Month = value.Month,
                ReservedRequests = value.ReservedRequests,
                ReservedRows = value.ReservedRows,
                Remaining = value.Remaining,
            };
}
