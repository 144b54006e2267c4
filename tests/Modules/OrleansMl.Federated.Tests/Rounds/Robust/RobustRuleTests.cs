using CsCheck;
using OrleansMl.Federated.Core.Rounds.Robust;

namespace OrleansMl.Federated.Tests.Rounds.Robust;

public sealed class RobustRuleTests
{
    private const int Runs = 150;

    [Fact]
    public void The_median_matches_a_naive_implementation() =>
        Compare(1, 40, static _ => new Median(), static (updates, _) => PlainRules.Median(updates));

    [Fact]
    public void The_trimmed_mean_matches_a_naive_implementation() =>
        Compare(
            1,
            40,
            static f => new TrimmedMean(f * 0.07),
            static (updates, f) => PlainRules.TrimmedMean(updates, f * 0.07m)
        );

    [Fact]
    public void Krum_and_Multi_Krum_match_a_naive_implementation()
    {
        Compare(15, 30, static f => new Krum(f), static (u, f) => PlainRules.MultiKrum(u, f, 1));
        Compare(
            15,
            30,
            static f => Krum.CreateMultiKrum(f, 5),
            static (updates, f) => PlainRules.MultiKrum(updates, f, 5)
        );
    }

    [Fact]
    public void Bulyan_matches_a_naive_implementation() =>
        Compare(27, 35, static f => new Bulyan(f), PlainRules.Bulyan);

    [Fact]
    public void The_geometric_median_has_the_smallest_sum_of_distances() =>
        Gen.Select(Gen.Int[3, 12], Gen.Int[2, 9], Gen.Int)
            .Seeded()
            .Sample(AssertSmallestSumOfDistances, iter: 30);

    [Fact]
    public void The_geometric_median_converges_when_a_thousand_steps_are_too_few() =>
        AssertSmallestSumOfDistances(count: 4, elements: 2, seed: 80);

    [Fact]
    public void The_geometric_median_matches_a_naive_implementation()
    {
        var updates = SampleUpdates.Normal(25, 30, 3);

        Near(
            PlainRules.GeometricMedian(updates),
            CombinedUpdate.Of(new GeometricMedian(), updates)
        );
    }

    [Theory]
    [MemberData(nameof(Rules))]
    public void Neither_the_order_nor_the_threads_change_a_bit(string name)
    {
        var (rule, least) = Rule(name);
        Gen.Select(Gen.Int[least, 40], Gen.Int[1, 100], Gen.Int, Gen.Bool)
            .Seeded()
            .Sample(
                (count, elements, seed, awkward) =>
                {
                    var updates = awkward
                        ? SampleUpdates.Awkward(count, elements, seed)
                        : SampleUpdates.Normal(count, elements, seed);
                    var shuffled = updates.ToArray();
                    new Random(seed).Shuffle(shuffled);

                    Same(
                        CombinedUpdate.Of(rule, updates),
                        CombinedUpdate.Of(rule, shuffled, threads: 3)
                    );
                },
                iter: Runs
            );
    }

    [Theory]
    [MemberData(nameof(Rules))]
    public void Many_windows_and_threads_change_no_bit(string name)
    {
        var updates = SampleUpdates.Normal(13, 190_001, 5);
        var rule = Rule(name).Rule;

        Same(
            CombinedUpdate.Of(rule, updates),
            CombinedUpdate.Of(rule, [.. updates.Reverse()], threads: 4)
        );
    }

    [Theory]
    [InlineData(-1f, 0.35)]
    [InlineData(-10f, 2)]
    [InlineData(1e6f, 1e5)]
    [InlineData(1e20f, 1e19)]
    public void A_fifth_of_flipped_or_scaled_updates_moves_only_the_mean(float factor, double far)
    {
        const int honest = 40;
        var updates = SampleUpdates.Attacked(honest, attackers: 10, factor, elements: 500);
        var truth = PlainRules.Mean(updates[..honest]);
        var length = PlainRules.Distance(truth, new double[truth.Length]);

        // Each honest update is some 0.1 of the length away from their mean.
        foreach (var name in Rules)
            Assert.InRange(
                PlainRules.Distance(CombinedUpdate.Of(Rule(name, 10).Rule, updates), truth)
                    / length,
                0,
                0.12
            );
        Assert.InRange(
            PlainRules.Distance(PlainRules.Mean(updates), truth) / length,
            far,
            double.MaxValue
        );
    }

    [Fact]
    public void Too_few_updates_are_rejected_with_the_number_that_is_needed()
    {
        Assert.Contains(
            "krum needs at least 7",
            Rejection(new Krum(2), 6),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "multi_krum needs at least 10",
            Rejection(Krum.CreateMultiKrum(2, 8), 9),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "bulyan needs at least 11",
            Rejection(new Bulyan(2), 10),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "median needs at least 1",
            Rejection(new Median(), 0),
            StringComparison.Ordinal
        );

        static string Rejection(IRobustRule rule, int count) =>
            Assert
                .Throws<InvalidOperationException>(() =>
                    CombinedUpdate.Of(rule, SampleUpdates.Normal(count, 3, 1))
                )
                .Message;
    }

    [Theory]
    [InlineData(0.1, 3, 30)]
    [InlineData(0.29, 29, 100)]
    [InlineData(0.3, 1, 4)]
    [InlineData(0, 0, 1)]
    [InlineData(0, 1, int.MaxValue)]
    public void The_updates_that_a_trimmed_mean_needs_depend_on_its_trim_fraction(
        double share,
        int byzantine,
        int least
    ) => Assert.Equal(least, new TrimmedMean(share).MinUpdates(byzantine));

    public static TheoryData<string> Rules { get; } =
    ["median", "trimmed_mean", "krum", "multi_krum", "bulyan", "geometric_median"];

    private static (IRobustRule Rule, int Least) Rule(string name, int byzantine = 2)
    {
        IRobustRule rule = name switch
        {
            "median" => new Median(),
            "trimmed_mean" => new TrimmedMean(0.2),
            "krum" => new Krum(byzantine),
            "multi_krum" => Krum.CreateMultiKrum(byzantine, 5),
            "bulyan" => new Bulyan(byzantine),
            _ => new GeometricMedian(),
        };
        return (rule, rule.MinUpdates(byzantine));
    }

    private static void AssertSmallestSumOfDistances(int count, int elements, int seed)
    {
        var updates = SampleUpdates.Normal(count, elements, seed);

        var ours = CombinedUpdate.Of(new GeometricMedian(), updates);

        var smallest = PlainRules.SumOfDistances(updates, PlainRules.GeometricMedian(updates));
        Assert.InRange(PlainRules.SumOfDistances(updates, ours), 0, smallest * (1 + 1e-6));
    }

    private static void Compare(
        int least,
        int most,
        Func<int, IRobustRule> rule,
        Func<float[][], int, double[]> plain
    ) =>
        Gen.Select(Gen.Int[least, most], Gen.Int[1, 70], Gen.Int[1, 6], Gen.Int)
            .Seeded()
            .Sample(
                (count, elements, byzantine, seed) =>
                {
                    var updates = SampleUpdates.Normal(count, elements, seed);

                    Near(plain(updates, byzantine), CombinedUpdate.Of(rule(byzantine), updates));
                },
                iter: Runs
            );

    private static void Near(double[] expected, double[] actual)
    {
        Assert.Equal(expected.Length, actual.Length);
        for (var i = 0; i < expected.Length; i++)
            Assert.Equal(expected[i], actual[i], 1e-6);
    }

    private static void Same(double[] expected, double[] actual) =>
        Assert.Equal(
            expected.Select(BitConverter.DoubleToInt64Bits),
            actual.Select(BitConverter.DoubleToInt64Bits)
        );
}
