using OrleansMl.Federated.Core.Rounds;
using OrleansMl.Federated.Core.Rounds.Robust;

namespace OrleansMl.Federated.Tests.Rounds.Robust;

public sealed class GramMatrixTests
{
    [Theory]
    [InlineData(1, 1)]
    [InlineData(5, 513)]
    [InlineData(24, 700)]
    [InlineData(61, 1_100)]
    public void Every_product_and_distance_matches_a_naive_implementation(int count, int elements)
    {
        var updates = SampleUpdates.Normal(count, elements, count);

        var gram = Of(updates);

        for (var i = 0; i < count; i++)
        for (var j = 0; j < count; j++)
        {
            var product = updates[i].Zip(updates[j], static (x, y) => (double)x * y).Sum();
            Assert.Equal(product, gram[i, j], 1e-9);
            Assert.Equal(Square(updates[i], updates[j]), gram.SquaredDistance(i, j), 1e-9);
        }
    }

    [Fact]
    public void Small_distances_between_long_updates_are_kept()
    {
        // Squared norms of some 10⁵ and squared distances of some 10⁻⁴: sums of 32-bit floats would be off by a hundred times that.
        var noise = SampleUpdates.Normal(10, 100_000, 1);
        var shared = SampleUpdates.Normal(1, 100_000, 2)[0];
        float[][] updates =
        [
            .. noise.Select(own => own.Zip(shared, (o, s) => s + (3e-5f * o)).ToArray()),
        ];

        var gram = Of(updates);

        for (var i = 1; i < updates.Length; i++)
            Assert.Equal(1, gram.SquaredDistance(0, i) / Square(updates[0], updates[i]), 1e-5);
    }

    private static GramMatrix Of(float[][] updates) =>
        GramMatrix.Of(
            new MemoryUpdates(updates),
            InlineWorkers.Instance,
            TestContext.Current.CancellationToken
        );

    private static double Square(float[] a, float[] b) =>
        a.Zip(b, static (x, y) => ((double)x - y) * ((double)x - y)).Sum();
}
