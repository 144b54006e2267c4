using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Monitoring;

/// <summary>Samples calls by ID, so that the decision is the same wherever a call arrives.</summary>
public static class CallSampling
{
    /// <summary>Hashes an ID to [0, 1). The call is sampled if the sampling rate exceeds the result.</summary>
    public static double Draw(ReadOnlySpan<char> id)
    {
        // FNV-1a plus a finalizer, because the last characters of sequential IDs affect only its low bits.
        var hash = 14695981039346656037;
        foreach (var c in id)
            hash = unchecked((hash ^ c) * 1099511628211);
        return (SplitMix64.Hash(hash) >> 11) * (1.0 / (1UL << 53));
    }
}
