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
            Title = "Compute shards for",
            ReadOutcome = WorkOutcome.From<Summary>(summary => new(summary.Task)),
            IsPart = true,
            IsLeftover = true,
            ProtectsResources = false,
        };

    public async Task<Summary> RunAsync(WorkContext<Request, Summary> work, CancellationToken stop)
    {
        var (task, silo, queue) = work.Document;
        var leader = grains.GetGrain<ISiloShardsGrain>(silo);
        try
        {
            if (await leader.GetJobAsync(queue, stop) is not { } job)
                return new(task, Shards: 0);

            var helper = services.GetRequiredKeyedService<IShardHelper>(job.Kind);
            return new(task, await helper.RunAsync(leader, queue, job, stop));
        }
        catch (OrleansException)
        {
            // The job's silo is gone. Its next attempt finds the stored results, and gets new helpers.
            return new(task, Shards: null);
        }
    }

    /// <summary>Names the task that is helped, its silo and its queue there.</summary>
    public sealed record Request(string Task, string Silo, string Queue);

    /// <summary>The task that was helped, and the number of shards computed for it; null if its silo was lost.</summary>
    public sealed record Summary(string Task, int? Shards);
}
