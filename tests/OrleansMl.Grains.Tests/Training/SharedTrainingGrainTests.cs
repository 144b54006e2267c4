using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Services.Training.Distributed;

namespace OrleansMl.Grains.Tests.Training;

public sealed class SharedTrainingGrainTests
{
    [Fact]
    public async Task A_gather_call_returns_in_time_although_a_slot_is_missing_and_others_retry()
    {
        await using var cluster = await GrainCluster.StartAsync();
        var meeting = cluster.Grains.GetGrain<ISharedTraining>("run/1");
        Assert.Equal(1, await meeting.GatherAsync(1, GrainCluster.Cancel));

        var gathering = meeting.GatherAsync(3, GrainCluster.Cancel);
        var joining = new List<Task>();
        // Stay below the call timeout; each join is a change.
        for (var seconds = 0; seconds < 15; seconds++)
        {
            joining.Add(meeting.JoinAsync(1, GrainCluster.Cancel));
            await Task.Delay(
                TimeSpan.FromMilliseconds(20),
                TimeProvider.System,
                GrainCluster.Cancel
            );
            cluster.Time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(2, await gathering.WaitAsync(TimeSpan.FromSeconds(5), GrainCluster.Cancel));
        Assert.Equal(2, await meeting.AssignPartitionsAsync());
        await Task.WhenAll(joining);
    }
}
