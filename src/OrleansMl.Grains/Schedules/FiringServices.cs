using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Core.Operations;

namespace OrleansMl.Grains.Schedules;

/// <summary>The services that schedule and flow grains share.</summary>
internal sealed class FiringServices(
    ICatalog catalog,
    IOptions<ScheduleOptions> options,
    TimeProvider time,
    ILogger<FiringServices> logger
)
{
    public ICatalog Catalog => catalog;

    public ScheduleOptions Options => options.Value;

    public TimeProvider Time => time;

    public ILogger Logger => logger;
}
