using OrleansMl.Cluster.Tests.Operations;
using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Cluster.Tests.Federated;

/// <summary>Computes reference weights on one silo without faults.</summary>
public sealed class UndisturbedRounds(ClusterFixture cluster)
{
    private readonly Dictionary<int, ArtifactId> _weights = [];

    /// <summary>Returns the weights after the given number of rounds, cached.</summary>
    public async Task<ArtifactId> GetAsync(int rounds)
    {
        if (_weights.TryGetValue(rounds, out var known))
            return known;
        await cluster.Script.RunAsync("scale", "1");
        try
        {
            await using var run = await FederatedRun.BeginAsync(
                cluster,
                $"undisturbed-{rounds}",
                rounds,
                ["silo-1"],
                new Undisturbed()
            );
            return _weights[rounds] = await run.EndAsync();
        }
        finally
        {
            // Restore the cluster for the other tests.
            await cluster.Script.RunAsync("scale", "3");
        }
    }
}
