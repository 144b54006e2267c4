namespace OrleansMl.Updates.Numbers;

/// <summary>
/// The SplitMix64 generator (Steele, Lea and Flood 2014). Its output does not depend on a library version, so a seed gives the same row order
/// whenever a run resumes.
/// </summary>
public struct SplitMix64
{
    /// <summary>The step between states: 2⁶⁴ divided by the golden ratio, which is also the multiplier of Fibonacci hashing.</summary>
    public const ulong Increment = 0x9E3779B97F4A7C15;

    private ulong _state;

    /// <summary>Starts a sequence.</summary>
    public SplitMix64(ulong seed) => _state = seed;

    /// <summary>Derives an independent stream from a seed, a purpose and a position.</summary>
    public static SplitMix64 For(long seed, RandomPurpose purpose, long position)
    {
        var generator = new SplitMix64((ulong)seed);
        generator = new SplitMix64(generator.Next() ^ (ulong)purpose);
        return new SplitMix64(generator.Next() ^ (ulong)position);
    }

    /// <summary>Hashes a number, so that neighboring numbers give unrelated bits. This is the output at that position for the seed 0.</summary>
    public static ulong Hash(ulong value) => Mix((value + 1) * Increment);

    /// <summary>Turns a state into an output: each input bit flips about half of the output bits.</summary>
    public static ulong Mix(ulong state)
    {
        var z = (state ^ (state >> 30)) * 0xBF58476D1CE4E5B9;
        z = (z ^ (z >> 27)) * 0x94D049BB133111EB;
        return z ^ (z >> 31);
    }

    /// <summary>Maps the upper 53 bits to a number in [0, 1).</summary>
    public static double ToUnit(ulong bits) => (bits >> 11) * (1.0 / (1UL << 53));

    /// <summary>The next 64 bits.</summary>
    public ulong Next()
    {
        _state += Increment;
        return Mix(_state);
    }

    /// <summary>Returns an integer in [0, <paramref name="bound"/>). The bound must be positive. The bias is below 2⁻³² for array-sized bounds.</summary>
    public long NextBelow(long bound)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(bound, 1);
        return (long)Math.BigMul(Next(), (ulong)bound, out _);
    }

    /// <summary>Returns a number in [0, 1) with 53 random bits.</summary>
    public double NextDouble() => ToUnit(Next());

    /// <summary>Returns a standard normal number, which takes two outputs.</summary>
    public double NextNormal() => BoxMuller.Normal(1 - NextDouble(), NextDouble());
}
