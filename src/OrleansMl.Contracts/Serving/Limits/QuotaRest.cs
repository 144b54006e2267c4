using System.ComponentModel;

namespace OrleansMl.Contracts.Serving.Limits;

/// <summary>The remaining quotas; null means unlimited.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.QuotaRest")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record QuotaRest
{
    /// <summary>The remaining requests for the day.</summary>
    [Id(0)]
    public long? RequestsToday { get; init; }

    /// <summary>The remaining rows for the day.</summary>
    [Id(1)]
    public long? RowsToday { get; init; }

    /// <summary>The remaining requests for the month.</summary>
    [Id(2)]
    public long? RequestsThisMonth { get; init; }

    /// <summary>The remaining rows for the month.</summary>
    [Id(3)]
    public long? RowsThisMonth { get; init; }
}
