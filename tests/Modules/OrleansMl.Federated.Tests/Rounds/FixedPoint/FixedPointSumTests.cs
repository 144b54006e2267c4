using CsCheck;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core.Rounds;
using OrleansMl.Federated.Core.Rounds.FixedPoint;

namespace OrleansMl.Federated.Tests.Rounds.FixedPoint;

public sealed class FixedPointSumTests
{
    private const int Bits = 26;

    private static readonly Gen<(float[] Values, double Coefficient)[]> Updates =
        from elements in Gen.Int[1, 3_000]
        from updates in Gen.Select(
            Gen.Float[-100, 100].Array[elements],
            Gen.Double[0.001, 10_000]
        ).Array[1, 11]
        select updates;

    [Fact]
    public void The_same_updates_give_the_same_bits_in_any_order_over_any_leaves_and_threads()
    {
        using var workers = new RoundWorkers(3, "test");
        Gen.Select(Updates, Gen.Int[1, 4], Gen.Int)
            .Seeded()
            .Sample(
                (updates, leaves, seed) =>
                {
                    var elements = updates[0].Values.Length;
                    using var plain = new FixedPointSum(elements);
                    foreach (var (values, coefficient) in updates)
                        plain.Add(0, values, coefficient, Bits);

                    var random = new Random(seed);
                    var shuffled = updates.ToArray();
                    random.Shuffle(shuffled);
                    using var root = new FixedPointSum(elements);
                    foreach (
                        var group in shuffled
                            .GroupBy(_ => random.Next(leaves))
                            .Select(g => g.ToArray())
                    )
                    {
                        using var leaf = new FixedPointSum(elements);
                        leaf.AddMany(Slices(group), Bits, workers);
                        root.Add(0, Read(leaf));
                    }
                    Assert.Equal(Read(plain), Read(root));
                },
                threads: 1,
                iter: 300
            );
    }

    [Fact]
    public void Vectorized_code_matches_scalar_code_bit_for_bit() =>
        Updates
            .Seeded()
            .Sample(
                updates =>
                {
                    using var sum = new FixedPointSum(updates[0].Values.Length);
                    sum.AddMany(0, Slices(updates), Bits);
                    var plain = new long[updates[0].Values.Length];
                    foreach (var (values, coefficient) in updates)
                        FixedPointKernels.AddScalar(
                            plain,
                            values,
                            coefficient * Math.ScaleB(1, Bits)
                        );
                    Assert.Equal(plain, Read(sum));
                },
                iter: 300
            );

    [Fact]
    public void Scalar_code_rounds_each_contribution_half_to_even()
    {
        float[] values = [0.5f, 1.5f, -0.5f, -1.5f, 2.5f, 0.4999f, 1_000_000f, -3f];
        var sums = new long[values.Length];
        FixedPointKernels.AddScalar(sums, values, 1);
        Assert.Equal([0, 2, 0, -2, 2, 0, 1_000_000, -3], sums);
    }

    [Fact]
    public void A_sum_over_several_windows_is_the_sum_of_each_of_its_parts()
    {
        var elements = (2 * RoundWindow.Elements) + 77;
        var values = Enumerable.Range(0, elements).Select(i => (i % 1_001) - 500f).ToArray();
        using var whole = new FixedPointSum(elements);
        whole.Add(0, values, 3, Bits);
        whole.AddMany(Slices([(values, 2.0)]), Bits, InlineWorkers.Instance);
        using var parts = new FixedPointSum(elements);
        for (var offset = 0; offset < elements; offset += 40_000)
            parts.Add(offset, values.AsSpan(offset, Math.Min(40_000, elements - offset)), 5, Bits);
        Assert.Equal(values.Select(v => (long)v * 5 << Bits), Read(whole));
        Assert.Equal(Read(whole), Read(parts));
    }

    [Fact]
    public void An_empty_sum_is_zero_and_a_window_past_the_end_is_rejected()
    {
        using var sum = new FixedPointSum(5);
        Assert.Equal(new long[5], Read(sum));
        Assert.Throws<ArgumentOutOfRangeException>(() => sum.Add(3, new float[3], 1, Bits));
        Assert.Throws<ArgumentException>(() =>
            sum.AddMany(Slices([(new float[4], 1.0)]), Bits, InlineWorkers.Instance)
        );
        sum.Dispose();
        Assert.Throws<ObjectDisposedException>(() => sum.Add(0, new float[5], 1, Bits));
    }

    [Fact]
    public void The_scale_keeps_the_largest_sum_in_range() =>
        Gen.Select(Gen.Double[1e-3, 1e6], Gen.Double[1e-3, 1e3], Gen.Int[1, 100_000])
            .Seeded()
            .Sample(
                (coefficient, value, updates) =>
                {
                    if (coefficient * value > 1e7)
                        return;
                    var bits = FixedPointScale.Bits(coefficient, value, updates);
                    Assert.True(bits >= FixedPointScale.MinBits);
                    var largest = coefficient * value * Math.Pow(2, bits);
                    Assert.True(largest <= Math.Pow(2, 50));
                    Assert.True(largest * updates <= Math.Pow(2, 62));
                    // One bit more would be too much for one of the two.
                    Assert.True(
                        largest * 2 > Math.Pow(2, 49) || largest * 2 * updates > Math.Pow(2, 60)
                    );
                    Assert.True(
                        FixedPointScale.Fits((float)(value * 0.999), coefficient, bits, updates)
                    );
                    Assert.False(
                        FixedPointScale.Fits((float)(value * 9), coefficient, bits, updates)
                    );
                }
            );

    [Fact]
    public void A_scale_that_would_lose_small_changes_is_rejected()
    {
        var error = Assert.Throws<ArgumentException>(() =>
            FixedPointScale.Bits(1e9, 1_024, 100_000)
        );
        Assert.Contains("(currently 100000)", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Scalars_sum_to_the_same_number_in_any_order() =>
        Gen.Select(Gen.Double[-1e9, 1e9].Array[1, 50], Gen.Int)
            .Seeded()
            .Sample(
                (values, seed) =>
                {
                    var sum = values.Aggregate(Int128.Zero, (s, v) => s + ExactScalar.Of(v));
                    var shuffled = values.ToArray();
                    new Random(seed).Shuffle(shuffled);
                    Assert.Equal(
                        sum,
                        shuffled.Aggregate(Int128.Zero, (s, v) => s + ExactScalar.Of(v))
                    );
                    Assert.Equal(values.Sum(), ExactScalar.ToDouble(sum), 1e-4);
                }
            );

    [Fact]
    public void A_non_finite_scalar_is_rejected()
    {
        Assert.Throws<ArgumentOutOfRangeException>(() => ExactScalar.Of(double.NaN));
        Assert.Throws<ArgumentOutOfRangeException>(() => ExactScalar.Of(1e15));
        Assert.Equal(1.25, ExactScalar.ToDouble(ExactScalar.Of(1.25)));
    }

    private static UpdateSlice[] Slices((float[] Values, double Coefficient)[] updates) =>
        [.. updates.Select(u => new UpdateSlice(u.Values, u.Coefficient))];

    private static long[] Read(FixedPointSum sum)
    {
        var sums = new long[sum.Elements];
        sum.Read(0, sums);
        return sums;
    }
}
