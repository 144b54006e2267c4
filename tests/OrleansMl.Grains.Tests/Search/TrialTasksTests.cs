using OrleansMl.Contracts.Work;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Work;
using OrleansMl.Services.Search;

namespace OrleansMl.Grains.Tests.Search;

public sealed class TrialTasksTests
{
    [Fact]
    public async Task A_trial_that_was_stored_with_another_document_gets_a_new_task()
    {
        await using var world = await WorkWorld.StartAsync();
        await world.SubmitAsync("s.t1.5", to: 1, pause: 0);
        var tasks = new TrialTasks(world.Cluster.Grains, "s", world.Cluster.Time);
        var spec = new WorkSpec { Kind = "count", Document = "{ to: 3, pause: 0 }" };

        var ended = await world.Cluster.DriveAsync(
            tasks.DoAsync(trial: 1, until: 5, spec, _ => Task.CompletedTask, GrainCluster.Cancel)
        );

        Assert.Equal(3, WorkWorld.Counted(ended).Count);
    }
}
