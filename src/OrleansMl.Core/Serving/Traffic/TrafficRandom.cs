using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>
/// SplitMix64 (Steele, Lea and Flood, "Fast splittable pseudorandom number generators", OOPSLA 2014) on a shared counter, so that threads draw
/// separate values without locking.
/// </summary>
/// <param name="seed">Makes the sequence reproducible on a single thread.</param>
public sealed class TrafficRandom(ulong seed) : ITrafficRandom
{
    private ulong _state = seed;

    /// <inheritdoc/>
    public ulong NextBits() => SplitMix64.Mix(Interlocked.Add(ref _state, SplitMix64.Increment));
}
