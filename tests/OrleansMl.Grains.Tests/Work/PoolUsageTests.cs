using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Tests.Work;

public sealed class PoolUsageTests
{
    [Fact]
    public async Task The_usage_of_a_running_task_survives_the_pool_and_a_task_without_a_slot_has_a_reason()
    {
        await using var world = await WorkWorld.StartAsync();
        var pool = world.Cluster.Grains.GetGrain<IPoolQueries>(ITrainingPoolGrain.Key);
        var spec = new WorkSpec
        {
            Kind = "count",
            Document = "{ to: 100, pause: 1 }",
            Needs = new WorkNeeds { Accelerator = "auto" },
        };
        await world.Work("long").SubmitAsync(spec, GrainCluster.Cancel);
        await world.DriveAsync("long", WorkPhase.Running);
        await world
            .Work("wide")
            .SubmitAsync(spec with { Needs = new WorkNeeds { Slots = 99 } }, GrainCluster.Cancel);
        Assert.Contains(
            "needs 99 slots",
            (await world.GetAsync("wide")).WaitingReason,
            StringComparison.Ordinal
        );

        await world.DriveAsync("long", seen => seen.Progress?.Done >= 70);

        await world.Cluster.DeactivateAsync(pool);
        var usage = await pool.GetUsageAsync("default", GrainCluster.Cancel);

        Assert.InRange(usage.SlotHours["cpu"] * 3_600, 60, double.MaxValue);
        Assert.Equal((1, 1), (usage.SlotsInUse["cpu"], usage.QueuedTasks));
    }
}
