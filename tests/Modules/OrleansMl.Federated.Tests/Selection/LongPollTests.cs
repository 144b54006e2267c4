using OrleansMl.Federated.Core;
using OrleansMl.Federated.Selection;
using OrleansMl.Grains.Tests.Operations;

namespace OrleansMl.Federated.Tests.Selection;

public sealed class LongPollTests
{
    [Fact]
    public async Task A_stopping_silo_does_not_wait_for_long_polls()
    {
        await using var cluster = await GrainCluster.StartAsync();
        var directory = cluster.Grains.GetGrain<IFederatedDirectoryGrain>(
            IFederatedDirectoryGrain.Key
        );
        var first = await directory.WaitAsync(new() { Silo = "test" }, GrainCluster.Cancel);
        // A new directory first collects the jobs' reports, and an old one waits for changes. The frozen clock blocks both.
        var waits = directory.WaitAsync(
            new SelectorReport { Silo = "test", Seen = first.Revision },
            GrainCluster.Cancel
        );
        // This returns only after the previous call has arrived.
        await directory.WaitAsync(new() { Silo = "other" }, GrainCluster.Cancel);

        await cluster.Inner.StopSiloAsync(cluster.Inner.Silos[0], GrainCluster.Cancel);

        await Assert.ThrowsAnyAsync<Exception>(() => waits);
    }
}
