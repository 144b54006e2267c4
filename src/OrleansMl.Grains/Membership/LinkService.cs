using Microsoft.Extensions.Logging;
using OrleansMl.Services.Membership;

namespace OrleansMl.Grains.Membership;

/// <inheritdoc cref="ILinkService"/>
internal sealed class LinkService(
    GrainId id,
    Silo silo,
    ILoggerFactory loggers,
    Lazy<LinkMonitor> monitor,
    IClusterMembershipService membership
) : GrainService(id, silo, loggers), ILinkService
{
    public Task<LinkReport?> ProbeAsync(SiloAddress caller, CancellationToken cancellationToken) =>
        Task.FromResult(
            membership.CurrentSnapshot.Members.GetValueOrDefault(caller)?.Status == SiloStatus.Dead
                ? null
                : monitor.Value.Report
        );
}
