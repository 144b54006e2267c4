using CsCheck;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Tests.Monitoring;

public sealed class DistributionDistancesTests
{
    private static readonly Gen<(long[] Live, long[] Reference)> Pairs =
        from n in Gen.Int[2, 12]
        from live in Gen.Long[0, 1_000].Array[n]
        from reference in Gen.Long[0, 1_000].Array[n]
        where live.Sum() > 0 && reference.Sum() > 0
        select (live, reference);

    // SciPy 1.10.1: spatial.distance.jensenshannon(p, q, base=2) and chebyshev(p, q); NumPy 1.24.2 for the PSI's sum with shares of at
    // least 1e-4; where no bin is empty, that is stats.entropy(p, q) + stats.entropy(q, p).
    [Theory]
    [InlineData(
        new long[] { 120, 80, 60, 40, 0, 100 },
        new long[] { 1000, 1500, 1200, 800, 500, 0 },
        2.796907416491796,
        0.44958070047293064,
        0.25
    )]
    [InlineData(
        new long[] { 10, 20, 30, 40 },
        new long[] { 400, 300, 200, 100 },
        0.9128696382935675,
        0.39186816064715513,
        0.3
    )]
    public void Distances_match_a_reference_library(
        long[] live,
        long[] reference,
        double psi,
        double jensenShannon,
        double chebyshev
    )
    {
        Assert.Equal(psi, DistributionDistances.PopulationStability(live, reference), 1e-12);
        Assert.Equal(jensenShannon, DistributionDistances.JensenShannon(live, reference), 1e-12);
        Assert.Equal(chebyshev, DistributionDistances.Chebyshev(live, reference), 1e-12);
    }

    // By the definition, to ten digits; the divergence has the base 2.
    [Theory]
    [InlineData(new long[] { 5, 3, 2, 0 }, new long[] { 4, 3, 2, 1 }, 0.1, 0.05401577307)]
    [InlineData(new long[] { 1, 1, 1, 1 }, new long[] { 7, 1, 1, 1 }, 0.45, 0.1519113672)]
    [InlineData(new long[] { 9, 1 }, new long[] { 1, 9 }, 0.8, 0.5310044064)]
    [InlineData(new long[] { 1, 0 }, new long[] { 0, 1 }, 1, 1)]
    public void Divergences_match_published_values(
        long[] before,
        long[] after,
        double chebyshev,
        double divergence
    )
    {
        Assert.Equal(chebyshev, DistributionDistances.Chebyshev(after, before), 1e-9);
        Assert.Equal(
            divergence,
            DistributionDistances.JensenShannonDivergence(after, before),
            1e-9
        );
    }

    [Fact]
    public void Histograms_with_different_edges_are_split_at_all_edges()
    {
        var (live, reference) = DistributionDistances.Cut(
            [Point(1, 0), Point(2, 4), Point(4, 8)],
            [Point(1, 0), Point(3, 4), Point(4, 8)]
        );

        Assert.Equal([0, 4, 2, 2], live);
        Assert.Equal([0, 2, 2, 4], reference);
        Assert.Equal(
            0.06127812446,
            DistributionDistances.JensenShannonDivergence(live, reference),
            1e-9
        );

        static QuantilePoint Point(double value, long rank) => new() { Value = value, Rank = rank };
    }

    [Fact]
    public void Distances_are_symmetric_and_zero_for_equal_distributions()
    {
        Pairs
            .Seeded()
            .Sample(pair =>
            {
                foreach (var distance in All)
                {
                    var there = distance(pair.Live, pair.Reference);
                    Assert.InRange(there, 0, double.MaxValue);
                    Assert.Equal(there, distance(pair.Reference, pair.Live), 1e-9);
                    Assert.Equal(0, distance(pair.Live, [.. pair.Live.Select(n => 3 * n)]), 1e-7);
                }
                Assert.InRange(
                    DistributionDistances.JensenShannon(pair.Live, pair.Reference),
                    0,
                    1
                );
                Assert.InRange(DistributionDistances.Chebyshev(pair.Live, pair.Reference), 0, 1);
            });
    }

    [Fact]
    public void The_jensen_shannon_distance_is_a_metric()
    {
        Gen.Select(Pairs, Gen.Long[0, 1_000].Array[12])
            .Where(t => t.Item2.Take(t.Item1.Live.Length).Sum() > 0)
            .Seeded()
            .Sample(t =>
            {
                var (a, b) = t.Item1;
                long[] c = [.. t.Item2.Take(a.Length)];
                Assert.True(
                    DistributionDistances.JensenShannon(a, c)
                        <= DistributionDistances.JensenShannon(a, b)
                            + DistributionDistances.JensenShannon(b, c)
                            + 1e-9
                );
            });
    }

    [Fact]
    public void Disjoint_distributions_have_the_maximum_distance()
    {
        Assert.Equal(1, DistributionDistances.JensenShannon([5, 0], [0, 9]), 1e-12);
        Assert.Equal(1, DistributionDistances.Chebyshev([5, 0], [0, 9]), 1e-12);
    }

    [Fact]
    public void An_empty_distribution_cannot_be_compared()
    {
        foreach (var distance in All)
        {
            Assert.Throws<ArgumentException>(() => distance([0, 0], [1, 2]));
            Assert.Throws<ArgumentException>(() => distance([1, 2], [0, 0]));
            Assert.Throws<ArgumentException>(() => distance([1, 2], [1, 2, 3]));
        }
    }

    private static Func<IReadOnlyList<long>, IReadOnlyList<long>, double>[] All =>
        [
            DistributionDistances.PopulationStability,
            DistributionDistances.JensenShannon,
            DistributionDistances.Chebyshev,
        ];
}
