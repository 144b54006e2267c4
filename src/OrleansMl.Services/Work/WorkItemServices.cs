using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Work;

/// <summary>What the grains of all work need.</summary>
internal sealed partial class WorkItemServices(
    ICatalog catalog,
    IArtifactReferences references,
    IClusterUpgrade upgrade,
    IOptions<SiloMetadata> metadata,
    LongPoll polls,
    TimeProvider time,
    ILogger<WorkItemServices> logger
)
{
    public ICatalog Catalog => catalog;

    public IArtifactReferences References => references;

    public LongPoll Polls => polls;

    public TimeProvider Time => time;

    public ILogger Logger => logger;

    /// <summary>This silo's name.</summary>
    public string Silo => metadata.Value.Metadata.GetValueOrDefault(SiloMetadataKeys.Name) ?? "";

    /// <summary>Whether the pool is this release's: till an upgrade is finished, a silo of the last release may have it, which knows training runs alone.</summary>
    public Task<bool> HasPoolAsync(CancellationToken cancellationToken) =>
        upgrade.KnowsAsync(IClusterUpgrade.Since010, cancellationToken);

    /// <summary>Does what another look makes good should it fail: the pool's reconciliation, or the end of what is kept.</summary>
    public async Task TryAsync(Task doing, WorkKey work)
    {
        try
        {
            await doing;
        }
        catch (Exception error)
        {
            LogUndone(error, work);
        }
    }

    [LoggerMessage(
        LogLevel.Information,
        "An operation for {Work} did not complete; will retry at the next check"
    )]
    private partial void LogUndone(Exception error, WorkKey work);
}
