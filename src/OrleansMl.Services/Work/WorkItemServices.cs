using Microsoft.Extensions.Logging;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Work;

/// <summary>Dependencies shared by all task grains.</summary>
internal sealed partial class WorkItemServices(
    ICatalog catalog,
    IArtifactReferences references,
    PoolQueries pool,
    LongPoll polls,
    TimeProvider time,
    ILogger<WorkItemServices> logger,
    IClusterUpgrade? upgrade = null
)
{
    public ICatalog Catalog => catalog;

    public IArtifactReferences References => references;

    public PoolQueries Pool => pool;

    public LongPoll Polls => polls;

    public TimeProvider Time => time;

    public ILogger Logger => logger;

    public IClusterUpgrade? Upgrade => upgrade;

    /// <summary>Awaits a best-effort operation. Pool reconciliation or retention cleanup repairs a failure later.</summary>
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
