using OrleansMl.Core.Limits;
using OrleansMl.Services.Limits;

namespace OrleansMl.Gateway.Limits;

/// <summary>Leases this silo's portions of limits from the limit grains.</summary>
internal sealed class ClusterLimitSource(IGrainFactory grains) : ILimitSource
{
    public Task<LimitLease> RenewAsync(
        string subject,
        LimitRenewal renewal,
        CancellationToken cancellationToken
    ) => grains.GetGrain<ILimitGrain>(subject).RenewAsync(renewal, cancellationToken);
}
