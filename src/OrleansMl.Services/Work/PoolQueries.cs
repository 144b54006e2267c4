using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work;

/// <summary>Reads waiting reasons and usage from the pool.</summary>
internal sealed class PoolQueries(IGrainFactory grains) : IComputeUsage
{
    private IPoolQueries Pool => grains.GetGrain<IPoolQueries>(ITrainingPoolGrain.Key);

    public Task<ComputeUsage> GetAsync(string project, CancellationToken cancellationToken) =>
        Pool.GetUsageAsync(project, cancellationToken);

    /// <inheritdoc cref="IPoolQueries.GetWaitingReasonAsync"/>
    public Task<string?> GetWaitingReasonAsync(WorkKey work, CancellationToken cancellationToken) =>
        Pool.GetWaitingReasonAsync(work, cancellationToken);
}
