using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace OrleansMl.Core.Federated.Rounds.Robust;

/// <summary>
/// Tells updates of the same norm apart. Eight sums side by side, each a chain of one-to-one steps, so that two updates that
/// differ in one value never share theirs. No protection against someone who looks for a collision: what he gains is that two
/// updates of his change places.
/// </summary>
internal struct Fingerprint
{
    private Vector256<uint> _state;

    /// <summary>Takes the next values; their number is a multiple of 8.</summary>
    public void Add(ReadOnlySpan<float> values)
    {
        var state = _state;
        var words = MemoryMarshal.Cast<float, uint>(values);
        for (; words.Length >= Vector256<uint>.Count; words = words[Vector256<uint>.Count..])
            state = (state ^ Vector256.Create(words)) * 0x9E3779B1u + Vector256<uint>.One;
        _state = state;
    }

    /// <summary>Of all that was taken.</summary>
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

    /// <summary>The fingerprint of two parts, one after the other.</summary>
    public static ulong Join(ulong first, ulong second) =>
        ((first ^ second) * 0x9E3779B97F4A7C15) + (first >> 32);
}
