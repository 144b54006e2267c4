using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work;

/// <summary>Reads waiting reasons and usage from the pool. Both are empty during an upgrade, when the pool may run release 0.2.0.</summary>
internal sealed class PoolQueries(IGrainFactory grains, IClusterUpgrade upgrade) : IComputeUsage
{
    private IPoolQueries Pool => grains.GetGrain<IPoolQueries>(ITrainingPoolGrain.Key);

    public async Task<ComputeUsage> GetAsync(string project, CancellationToken cancellationToken) =>
        await upgrade.KnowsAsync(IClusterUpgrade.Since020, cancellationToken)
            ? await Pool.GetUsageAsync(project, cancellationToken)
            : new ComputeUsage();

    /// <inheritdoc cref="IPoolQueries.GetWaitingReasonAsync"/>
    public async Task<string?> GetWaitingReasonAsync(
        WorkKey work,
        CancellationToken cancellationToken
    ) =>
        await upgrade.KnowsAsync(IClusterUpgrade.Since020, cancellationToken)
            ? await Pool.GetWaitingReasonAsync(work, cancellationToken)
            : null;
}
