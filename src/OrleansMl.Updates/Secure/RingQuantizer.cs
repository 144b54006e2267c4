using System.Numerics;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Updates.Secure;

/// <summary>
/// Turns an update's values into whole numbers for the ring in which masked updates are summed. One level is 2^−<see cref="ScaleBits"/>, so
/// that the sum of a secure round is a fixed-point sum like any other. Rounds half to even: the same integers on every machine.
/// </summary>
public sealed class RingQuantizer
{
    private readonly double _range;
    private readonly double _scale;

    /// <summary>Makes one.</summary>
    /// <param name="ringBits">32 or 64.</param>
    /// <param name="levels">Of one value, over both signs: 4 to 2^24.</param>
    /// <param name="range">Largest magnitude of a value, above 0; larger ones are cut to it.</param>
    public RingQuantizer(int ringBits, int levels, double range)
    {
        if (ringBits is not (32 or 64))
            throw new ArgumentOutOfRangeException(nameof(ringBits), ringBits, "expected 32 or 64");
        ArgumentOutOfRangeException.ThrowIfLessThan(levels, 4);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(levels, 1 << 24);
        if (!double.IsFinite(range) || range <= 0)
            throw new ArgumentOutOfRangeException(nameof(range), range, "expected a value above 0");
        RingBits = ringBits;
        Levels = levels;
        ScaleBits = Math.ILogB(levels / 2 / range);
        if (ScaleBits is < -60 or > 60)
            throw new ArgumentOutOfRangeException(
                nameof(range),
                range,
                $"the value range is too small or too large for {levels} quantization levels. The quantization step would be 2^{-ScaleBits}; expected a step size from 2^-60 to 2^60"
            );
        _range = range;
        _scale = Math.ScaleB(1, ScaleBits);
    }

    /// <summary>The one that a job asks for.</summary>
    public static RingQuantizer Of(SecureSpec spec)
    {
        ArgumentNullException.ThrowIfNull(spec);
        return new(spec.RingBits, spec.Levels, spec.ValueRange);
    }

    /// <summary>Of the ring.</summary>
    public int RingBits { get; }

    /// <summary>Of one value.</summary>
    public int Levels { get; }

    /// <summary>A value of 1 is 2 to this power of levels.</summary>
    public int ScaleBits { get; }

    /// <summary>
    /// The largest weight with which no sum of so many updates can leave the ring: clients · weight · levels &lt; 2^bits, so that either
    /// sign has half of it. 0: not even 1 fits.
    /// </summary>
    /// <param name="clients">At most so many are summed.</param>
    /// <param name="noise">Standard deviation, in levels, of the noise in the sum; twelve times it is kept free, which it passes with a probability below 2^-100.</param>
    public long LargestWeight(int clients, double noise = 0)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(clients, 1);
        var free = (BigInteger.One << RingBits) - 1 - (BigInteger)Math.Ceiling(24 * noise);
        var weight = free / ((BigInteger)clients * Levels);
        return weight.Sign < 0 ? 0 : (long)BigInteger.Min(weight, long.MaxValue);
    }

    /// <summary>Refuses a ring that a sum could leave.</summary>
    /// <param name="clients">At most so many are summed.</param>
    /// <param name="maxWeight">The largest weight of one of them.</param>
    /// <param name="noise">As for <see cref="LargestWeight"/>.</param>
    /// <exception cref="ArgumentException">It could; the message says what fits.</exception>
    public void Check(int clients, long maxWeight, double noise = 0)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxWeight, 1);
        var fits = LargestWeight(clients, noise);
        if (maxWeight > fits)
            throw new ArgumentException(
                $"Secure aggregation's {RingBits}-bit integers can't hold the sum of {clients} updates. Each update has {Levels} quantization levels and an aggregation weight of up to {maxWeight}. With these settings, "
                    + (
                        fits > 0
                            ? $"the largest weight that avoids overflow is {fits}. Lower work.max_examples or secure.levels. Alternatively, set ring_bits: 64."
                            : "the sum overflows even with equal weights. Lower secure.levels, or set ring_bits: 64."
                    ),
                nameof(maxWeight)
            );
    }

    /// <summary>Quantizes: weight · round(value · 2^<see cref="ScaleBits"/>).</summary>
    /// <typeparam name="T"><see cref="uint"/> or <see cref="ulong"/>, as the ring has bits.</typeparam>
    /// <param name="values">Finite.</param>
    /// <param name="weight">At least 1.</param>
    /// <param name="ring">As many elements; two's complement.</param>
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
                    $"The value at index {i} is {value}; expected a finite number.",
                    nameof(values)
                );
            var level = Math.Round(Math.Clamp(value, -_range, _range) * _scale);
            ring[i] = T.CreateTruncating((long)level * weight);
        }
    }
}
