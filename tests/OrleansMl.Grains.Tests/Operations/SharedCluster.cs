namespace OrleansMl.Grains.Tests.Operations;

/// <summary>One cluster for the tests of a class, which run one after another and take a name of their own for each grain.</summary>
public sealed class SharedCluster : IAsyncLifetime
{
    private int _names;

    internal GrainCluster Cluster { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Cluster = await GrainCluster.StartAsync();

    public string NewName() => $"churn-{Interlocked.Increment(ref _names):000}";

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();
}
