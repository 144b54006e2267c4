using Microsoft.Extensions.Time.Testing;
using OrleansMl.Federated.Simulation;

namespace OrleansMl.Federated.Tests;

public sealed class SlotQueueTests
{
    [Fact]
    public async Task A_simulation_gives_up_its_slots_as_soon_as_its_job_prepares_again()
    {
        var stop = TestContext.Current.CancellationToken;
        var queue = new SlotQueue(new FakeTimeProvider());
        var idle = queue.WaitUntilIdleAsync(TimeSpan.FromMinutes(1), stop);

        queue.SetPreparing(false);
        Assert.False(idle.IsCompleted);

        queue.SetPreparing(true);
        await idle.WaitAsync(TimeSpan.FromMinutes(1), stop);
    }
}
