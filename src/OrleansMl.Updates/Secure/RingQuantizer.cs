using System.Numerics;
using OrleansMl.Contracts.Federated;
using static System.FormattableString;

namespace OrleansMl.Updates.Secure;

/// <summary>
/// Quantizes update values to integers in the secure aggregation ring. One level is 2^−<see cref="ScaleBits"/>, so a secure round's sum is an
/// ordinary fixed-point sum. Rounds half to even, giving identical results on every machine.
/// </summary>
public sealed class RingQuantizer
{
    private readonly double _range;
    private readonly double _scale;

    /// <summary>Creates a quantizer.</summary>
    /// <param name="ringBits">32 or 64.</param>
    /// <param name="levels">The number of quantization levels across both signs: 4 to 2^30.</param>
    /// <param name="range">The maximum magnitude, above 0. Larger values are clamped.</param>
    public RingQuantizer(int ringBits, int levels, double range)
    {
        if (ringBits is not (32 or 64))
            throw new ArgumentOutOfRangeException(nameof(ringBits), ringBits, "expected 32 or 64");
        ArgumentOutOfRangeException.ThrowIfLessThan(levels, 4);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(levels, 1 << 30);
        if (!double.IsFinite(range) || range <= 0)
            throw new ArgumentOutOfRangeException(nameof(range), range, "expected a value above 0");
        RingBits = ringBits;
        Levels = levels;
        ScaleBits = Math.ILogB(levels / 2 / range);
        if (ScaleBits is < -60 or > 60)
            throw new ArgumentOutOfRangeException(
                nameof(range),
                range,
                Invariant(
                    $"the value range is too small or too large for {levels} quantization levels. The quantization step would be 2^{-ScaleBits}; expected a step size from 2^-60 to 2^60"
                )
            );
        _range = range;
        _scale = Math.ScaleB(1, ScaleBits);
    }

    /// <summary>Creates the quantizer that a job specifies.</summary>
    public static RingQuantizer Of(SecureSpec spec)
    {
        ArgumentNullException.ThrowIfNull(spec);
        return new(spec.RingBits, spec.Levels, spec.ValueRange);
    }

    /// <summary>The ring's width in bits.</summary>
    public int RingBits { get; }

    /// <summary>The number of quantization levels per value.</summary>
    public int Levels { get; }

    /// <summary>The number of fractional bits: a value of 1 is 2^ScaleBits levels.</summary>
    public int ScaleBits { get; }

    /// <summary>
    /// Returns the largest weight for which the sum cannot overflow the signed ring: clients · weight · levels &lt; 2^bits. Returns 0 if even a
    /// weight of 1 could overflow.
    /// </summary>
    /// <param name="clients">The maximum number of updates summed.</param>
    /// <param name="noise">The standard deviation of the sum's noise, in levels. Twelve standard deviations are reserved, which the noise exceeds with probability below 2^-100.</param>
    public long LargestWeight(int clients, double noise = 0)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(clients, 1);
        var free = (BigInteger.One << RingBits) - 1 - (BigInteger)Math.Ceiling(24 * noise);
        var weight = free / ((BigInteger)clients * Levels);
        return weight.Sign < 0 ? 0 : (long)BigInteger.Min(weight, long.MaxValue);
    }

    /// <summary>Checks that the sum cannot overflow the ring.</summary>
    /// <param name="clients">The maximum number of updates summed.</param>
    /// <param name="maxWeight">The maximum weight of an update.</param>
    /// <param name="noise">As for <see cref="LargestWeight"/>.</param>
    /// <exception cref="ArgumentException">The sum could overflow; the message gives the limit.</exception>
    public void Check(int clients, long maxWeight, double noise = 0)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxWeight, 1);
        var fits = LargestWeight(clients, noise);
        if (maxWeight > fits)
            throw new ArgumentException(
                Invariant(
                    $"Secure aggregation's {RingBits}-bit integers can't hold the sum of {clients} updates. Each update has {Levels} quantization levels and an aggregation weight of up to {maxWeight}. With these settings, "
                )
                    + (
                        fits > 0
                            ? Invariant(
                                $"the largest weight that avoids overflow is {fits}. Lower work.max_examples or secure.levels. Alternatively, set ring_bits: 64."
                            )
                            : "the sum overflows even with equal weights. Lower secure.levels, or set ring_bits: 64."
                    ),
                nameof(maxWeight)
            );
    }

    /// <summary>Quantizes: weight · round(value · 2^<see cref="ScaleBits"/>).</summary>
    /// <typeparam name="T"><see cref="uint"/> or <see cref="ulong"/>, matching the ring's width.</typeparam>
    /// <param name="values">The values, which must be finite.</param>
    /// <param name="weight">The update's weight, at least 1.</param>
    /// <param name="ring">Receives one two's complement element per value.</param>
    /// <exception cref="ArgumentException">A value is not finite.</exception>
    public void Quantize<T>(ReadOnlySpan<float> values, long weight, Span<T> ring)
        where T : unmanaged, IBinaryInteger<T>
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(ring.Length, values.Length, nameof(ring));
        ArgumentOutOfRangeException.ThrowIfLessThan(weight, 1);
        for (var i = 0; i < values.Length; i++)
        {
            double value = values[i];
            if (!double.IsFinite(value))
                throw new ArgumentException(
                    Invariant($"The value at index {i} is {value}; expected a finite number."),
                    nameof(values)
                );
            var level = Math.Round(Math.Clamp(value, -_range, _range) * _scale);
            ring[i] = T.CreateTruncating((long)level * weight);
        }
    }
}
