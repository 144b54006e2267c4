using OrleansMl.Contracts.Work;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Work;
using OrleansMl.Services.Search;

namespace OrleansMl.Grains.Tests.Search;

public sealed class TrialTasksTests
{
    [Fact]
    public async Task A_search_that_moves_between_releases_never_collides_with_the_trials_of_the_other()
    {
        await using var world = await WorkWorld.StartAsync();
        // Release 0.2.0 submitted the first trial with a document of its own.
        await world.SubmitAsync("s.t1.5", to: 1, pause: 0);

        var duringUpgrade = await DoAsync(world, trial: 1, countTo: 2, isUpgradeOpen: true);
        var afterUpgrade = await DoAsync(world, trial: 1, countTo: 3, isUpgradeOpen: false);
        await DoAsync(world, trial: 2, countTo: 2, isUpgradeOpen: true);

        Assert.Equal(2, WorkWorld.Counted(duringUpgrade).Count);
        Assert.Equal(3, WorkWorld.Counted(afterUpgrade).Count);
        // After a rollback, release 0.2.0 submits the second trial under this id.
        Assert.Null(await world.Work("s.t2.5").GetAsync(GrainCluster.Cancel));
    }

    private static Task<WorkSnapshot> DoAsync(
        WorkWorld world,
        int trial,
        int countTo,
        bool isUpgradeOpen
    )
    {
        var tasks = new TrialTasks(world.Cluster.Grains, "s", isUpgradeOpen, world.Cluster.Time);
        var spec = new WorkSpec { Kind = "count", Document = $"{{ to: {countTo}, pause: 0 }}" };
        return world.Cluster.DriveAsync(tasks.DoAsync(trial, until: 5, spec, GrainCluster.Cancel));
    }
}
