using OrleansMl.Hosting.Upgrades;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Work;

namespace OrleansMl.Hosting.Lineage;

internal static class LineageServiceCollectionExtensions
{
    /// <summary>Adds the task that indexes lineage, and the service that submits it.</summary>
    public static void AddOrleansMlLineage(this IServiceCollection services)
    {
        services.AddWork<LineageWork>(LineageWork.Kind);
        services.AddHostedService<LineageBackfill>();
    }
}
