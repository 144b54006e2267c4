using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work.Shards;

/// <summary>Computes shards of a job that runs on another silo, until none is left.</summary>
internal sealed class ShardHelperWork(IGrainFactory grains, IServiceProvider services)
    : IWork<ShardHelperWork.Request, ShardHelperWork.Summary>
{
    public const string Kind = "shards";

    public static WorkTraits Traits =>
        new()
        {
            Title = "Compute shards",
            IsPart = true,
            IsLeftover = true,
            ProtectsResources = false,
        };

    public async Task<Summary> RunAsync(WorkContext<Request, Summary> work, CancellationToken stop)
    {
        var leader = grains.GetGrain<ISiloShardsGrain>(work.Document.Silo);
        if (await leader.GetJobAsync(work.Document.Queue, stop) is not { } job)
            return new(Shards: 0);

        var helper = services.GetRequiredKeyedService<IShardHelper>(job.Kind);
        return new(await helper.RunAsync(leader, work.Document.Queue, job, stop));
    }

    /// <summary>Names the task that is helped, its silo and its queue there.</summary>
    public sealed record Request(string Task, string Silo, string Queue);

    /// <summary>The number of shards that the helper computed.</summary>
    public sealed record Summary(int Shards);
}
