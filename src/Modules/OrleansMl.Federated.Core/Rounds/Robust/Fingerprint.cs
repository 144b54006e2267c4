using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Federated.Core.Rounds.Robust;

/// <summary>
/// Distinguishes updates of equal norm. Uses eight parallel chains of bijective steps, so updates that differ in a single value never collide.
/// Not collision-resistant, but an attacker could only swap the order of two of their own updates.
/// </summary>
internal struct Fingerprint
{
    private Vector256<uint> _state;

    /// <summary>Adds values, whose count must be a multiple of 8.</summary>
    public void Add(ReadOnlySpan<float> values)
    {
        var state = _state;
        var words = MemoryMarshal.Cast<float, uint>(values);
        for (; words.Length >= Vector256<uint>.Count; words = words[Vector256<uint>.Count..])
            state = (state ^ Vector256.Create(words)) * 0x9E3779B1u + Vector256<uint>.One;
        _state = state;
    }

    /// <summary>The fingerprint of all values added.</summary>
    public readonly ulong Value
    {
        get
        {
            var value = 0UL;
            for (var lane = 0; lane < Vector256<uint>.Count; lane++)
                value = Join(value, _state[lane]);
            return value;
        }
    }

    /// <summary>Combines the fingerprints of two consecutive parts.</summary>
    public static ulong Join(ulong first, ulong second) =>
        ((first ^ second) * SplitMix64.Increment) + (first >> 32);
}
