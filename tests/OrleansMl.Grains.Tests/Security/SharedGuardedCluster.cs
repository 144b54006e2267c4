using OrleansMl.Grains.Tests.Operations;

namespace OrleansMl.Grains.Tests.Security;

/// <summary>Two silos that check calls, for the tests of a class that leave clock, keys and audit log alone.</summary>
public sealed class SharedGuardedCluster : IAsyncLifetime
{
    internal GrainCluster Cluster { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Cluster = await GuardedCluster.StartAsync();

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();
}
