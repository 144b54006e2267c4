using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;

namespace OrleansMl.Services.Work.Shards;

public static class ShardServiceCollectionExtensions
{
    /// <summary>Adds <see cref="ShardJobs"/>, and the tasks with which this silo helps others.</summary>
    public static IServiceCollection AddShardJobs(this IServiceCollection services) =>
        services
            .AddSingleton<ShardCache>()
            .AddSingleton<ShardLanes>()
            .AddSingleton<SharedQueues>()
            .AddSingleton<ShardJobs>()
            .AddWork<ShardHelperWork>(ShardHelperWork.Kind, rules =>
            {
                rules.MaxAttempts = 1;
                rules.Slots = provider =>
                    provider.GetRequiredService<IOptions<ShardOptions>>().Value.Slots;
            });

    /// <summary>Registers an <see cref="IShardWork{TJob, TShard, TResult}"/> under its kind, so that this silo can take its shards.</summary>
    public static IServiceCollection AddShardWork<TWork>(
        this IServiceCollection services,
        string kind
    )
        where TWork : class
    {
        var work = typeof(TWork)
            .GetInterfaces()
            .Single(i => i.IsGenericType && i.GetGenericTypeDefinition() == typeof(IShardWork<,,>));
        services.TryAddTransient<TWork>();
        return services.AddKeyedTransient(
            typeof(IShardHelper),
            kind,
            typeof(ShardHelper<,,,>).MakeGenericType([typeof(TWork), .. work.GetGenericArguments()])
        );
    }
}
