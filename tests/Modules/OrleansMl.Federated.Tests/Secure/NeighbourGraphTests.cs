using CsCheck;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Secure;

public sealed class NeighbourGraphTests
{
    private static readonly Gen<(int Count, int Half, byte[] Seed)> Graphs = Gen.Select(
        Gen.Int[4, 60],
        Gen.Int[1, 30],
        Gen.Byte.Array[32]
    );

    [Fact]
    public void The_graph_is_regular_and_symmetric() =>
        Graphs
            .Seeded()
            .Sample(
                (count, half, seed) =>
                {
                    var degree = Math.Min(2 * half, count - 1);
                    var graph = new NeighbourGraph(Devices(count), degree, seed);
                    for (var i = 0; i < count; i++)
                    {
                        var neighbours = graph.Neighbours(i);
                        Assert.Equal(degree, neighbours.Distinct().Count());
                        Assert.DoesNotContain(i, neighbours);
                        Assert.Equal(neighbours.Order(), neighbours);
                        Assert.All(neighbours, j =>
                            Assert.Equal(i, graph.Neighbours(j)[graph.PlaceAmong(i, j)])
                        );
                    }
                }
            );

    [Fact]
    public void A_seed_gives_the_same_graph_and_another_gives_another()
    {
        var devices = Devices(100);
        int[] Of(byte seed) =>
            [.. new NeighbourGraph(devices, 10, new byte[] { seed }).Neighbours(0)];
        Assert.Equal(Of(1), Of(1));
        Assert.NotEqual(Of(1), Of(2));
    }

    [Fact]
    public void A_degree_that_no_regular_ring_has_is_rejected() =>
        Assert.Throws<ArgumentOutOfRangeException>(() =>
            new NeighbourGraph(Devices(10), 3, new byte[32])
        );

    private static long[] Devices(int count) =>
        [.. Enumerable.Range(0, count).Select(i => 5L * i + 3)];
}
