using System.Text.Json.Nodes;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Work;

namespace OrleansMl.Grains.Tests.Work;

public sealed class LongQueueTests
{
    private const int Length = 150;

    [Fact]
    public async Task A_long_queue_is_stored_by_reference_and_survives_any_failed_write()
    {
        await using var cluster = await GrainCluster.StartAsync();
        var pool = cluster.Grains.GetGrain<IWorkPool>(ITrainingPoolGrain.Key);
        List<string> queued = [];

        foreach (var isWritten in (bool[])[false, true])
        {
            cluster.Faults.Arm(1, isWritten, only: "state training-pool-backlog");
            await EnqueueAsync(isWritten ? "after" : "before");
            Assert.True(cluster.Faults.Struck);
        }

        foreach (var id in queued.Where((_, index) => index % 7 == 3).ToList())
        {
            await pool.RemoveAsync(Run(id), GrainCluster.Cancel);
            queued.Remove(id);
        }
        await cluster.DeactivateAsync(cluster.Pool);

        var reloaded = await cluster.Pool.GetAsync(GrainCluster.Cancel);
        Assert.Equal(queued, reloaded.Queue.Select(run => run.Value));
        Assert.InRange(CountStoredEntries(cluster), 0, 40);

        async Task EnqueueAsync(string prefix)
        {
            for (var i = 0; i < Length; i++)
            {
                queued.Add($"{prefix}-{i}");
                var work = new PooledWork { Work = Run(queued[^1]), Accelerator = "absent" };
                await GrainCluster.RetryAsync(async () =>
                {
                    await pool.EnqueueAsync(work, int.MaxValue, GrainCluster.Cancel);
                    return true;
                });
            }
        }
    }

    private static WorkKey Run(string id) => WorkKey.Of(new TrainingRunId(id));

    /// <summary>Counts the entries that are stored in full in the pool's state.</summary>
    private static int CountStoredEntries(GrainCluster cluster) =>
        cluster
            .Storage.States.Select(state => JsonNode.Parse(state)!)
            .Single(state => state["leases"] is not null)["queue"]!
            .AsArray()
            .Count;
}
