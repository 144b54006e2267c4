using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Work;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Work;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Grains.Work;

internal static class TasksRegistration
{
    /// <summary>Adds tasks, and the pool of slots that they share with training runs.</summary>
    public static void AddTasks(this IServiceCollection services)
    {
        services.AddCheckedOptions<TrainingPoolOptions>(TrainingPoolOptions.Section);
        services.TryAddSingleton<Derivations>();
        services.TryAddSingleton<WorkResultCache>();
        services.AddSingleton<SiloExtensions>();
        services.AddSingleton<CustomTaskAdmission>();
        services.AddSingleton<WorkKinds>();
        services.AddSingleton<WorkRunner>();
        services.AddSingleton<IWorkSlots>(provider => provider.GetRequiredService<WorkRunner>());
        services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(provider =>
            provider.GetRequiredService<WorkRunner>()
        );
        services.AddSingleton<WorkItemServices>();
        services.AddCheckedOptions<ShardOptions>(ShardOptions.Section);
        services.AddShardJobs();
        services.AddSingleton<PoolQueries>();
        services.AddSingleton<IComputeUsage, PoolQueries>();
        services.AddSingleton<WorkCalls>();
    }
}
