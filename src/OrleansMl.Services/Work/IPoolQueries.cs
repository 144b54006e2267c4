using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work;

/// <summary>Queries that the pool grain of release 0.2.0 does not support. Call them through <see cref="PoolQueries"/>.</summary>
[Alias("oml.IPoolQueries")]
internal interface IPoolQueries : IGrainWithStringKey
{
    /// <inheritdoc cref="SlotLeasing.FindWaitingReason"/>
    [Alias("GetWaitingReason")]
    Task<string?> GetWaitingReasonAsync(WorkKey work, CancellationToken cancellationToken);

    /// <inheritdoc cref="SlotLeasing.UsageOf"/>
    [Alias("GetUsage")]
    Task<ComputeUsage> GetUsageAsync(string project, CancellationToken cancellationToken);
}
