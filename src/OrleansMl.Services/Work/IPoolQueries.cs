using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work;

/// <summary>Queries about waiting tasks and slot usage. Call them through <see cref="PoolQueries"/>.</summary>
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
