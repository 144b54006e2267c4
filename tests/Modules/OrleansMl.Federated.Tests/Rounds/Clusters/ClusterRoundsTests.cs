using OrleansMl.Federated.Tests.Rounds.Strategies;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Rounds.Clusters;

/// <summary>Compares clustered rounds with the paper's formula in double precision.</summary>
public sealed class ClusterRoundsTests
{
    private const int Clusters = 3;

    /// <summary>A layout whose model and window boundaries do not align.</summary>
    private static readonly UpdateLayout One = UpdateLayout.Of([
        new ParameterSpec("a", [300, 200], true),
        new ParameterSpec("b", [9_001], true),
    ]);

    [Fact]
    public void Each_model_moves_by_the_mean_of_the_devices_that_chose_it()
    {
        var random = new Random(5);
        var size = (int)One.Elements;
        var all = ClusterTensors.Repeat(One, Clusters);
        double[] expected = [.. Enumerable.Range(0, Clusters * size).Select(_ => Value(random))];
        using var world = new RoundWorld(
            RoundWorld.Strategy("fedavg", null, ("learning_rate", 0.7)),
            [.. expected.Select(value => (float)value)],
            all
        )
        {
            Clusters = Clusters,
        };
        // In the last round nobody takes the first model, which stays.
        foreach (
            var chosen in (int[][])
                [
                    [0, 1, 2, 1, 0],
                    [2, 2, 1, 0],
                    [1, 2, 1],
                ]
        )
        {
            var sent = chosen
                .Select(cluster =>
                {
                    var delta = new float[Clusters * size];
                    for (var i = 0; i < size; i++)
                        delta[(cluster * size) + i] = Value(random);
                    return new Sent(delta, random.Next(1, 99), Cluster: cluster);
                })
                .ToArray();

            var weights = world.Run(sent);

            foreach (var group in sent.GroupBy(update => update.Cluster))
            {
                var examples = group.Sum(update => (double)update.Examples);
                for (var i = group.Key * size; i < (group.Key + 1) * size; i++)
                    expected[i] += 0.7 * group.Sum(u => u.Examples * (double)u.Delta[i]) / examples;
            }
            for (var i = 0; i < weights.Length; i++)
                if (Math.Abs(expected[i] - weights[i]) > 1e-6)
                    Assert.Fail($"Element {i}: expected {expected[i]}, got {weights[i]}.");
        }
    }

    private static float Value(Random random) => (float)random.NextDouble() - 0.5f;
}
