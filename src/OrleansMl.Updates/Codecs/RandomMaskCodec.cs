using System.Numerics;
using System.Runtime.InteropServices;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Updates.Codecs;

/// <summary>
/// Sends the values at indices derived from the round's seed (Konečný et al. 2016, arXiv 1610.05492, section 2). All devices use the same
/// indices, so these need not be sent and masked sums work. Other values decode as 0 and stay in the device's residual.
/// </summary>
/// <remarks>
/// Array: <c>values</c> F32 [k], in ascending index order. The indices are Floyd's sample (Bentley and Floyd 1987) of k out of n: for t from n
/// − k to n − 1, p is the upper 64 bits of SplitMix64's next number times t + 1; take p, or t if p is taken.
/// </remarks>
public sealed class RandomMaskCodec : IUpdateCodec
{
    /// <summary>Values read at a time.</summary>
    private const int Chunk = 4_096;

    private readonly double _share;
    private readonly long _seed;

    /// <summary>The cached indices of the last layout. A round has only one.</summary>
    private Places? _places;

    /// <summary>Creates a round's codec.</summary>
    /// <param name="share">The fraction of values to send, in (0, 1]. The count is rounded up.</param>
    /// <param name="seed">The round's seed.</param>
    public RandomMaskCodec(double share, long seed)
    {
        _share = UpdateCodecs.CheckShare(share);
        _seed = seed;
    }

    /// <inheritdoc/>
    public IReadOnlyList<EncodedTensor> Describe(UpdateLayout layout) =>
        [
            new EncodedTensor(
                "values",
                SafetensorsType.F32,
                [UpdateCodecs.CountKept(layout, _share)]
            ),
        ];

    /// <summary>Returns the selected indices in the flat layout, ascending.</summary>
    public ReadOnlySpan<int> GetPlaces(UpdateLayout layout)
    {
        var kept = UpdateCodecs.CountKept(layout, _share);
        // The race is benign: both threads draw the same indices.
        if (Volatile.Read(ref _places) is not { } places || places.Elements != layout.Elements)
        {
            places = new Places(layout.Elements, Draw((int)layout.Elements, kept));
            Volatile.Write(ref _places, places);
        }
        return places.Indices;
    }

    /// <inheritdoc/>
    public void Encode(
        UpdateLayout layout,
        ReadOnlySpan<float> delta,
        Span<float> residual,
        ref SplitMix64 random,
        SafetensorsBuilder into
    )
    {
        UpdateCodecs.CheckLength(layout, delta.Length);
        ArgumentNullException.ThrowIfNull(into);
        var places = GetPlaces(layout);
        var values = MemoryMarshal.Cast<byte, float>(
            into.Add("values", SafetensorsType.F32, [places.Length])
        );
        for (var i = 0; i < places.Length; i++)
            values[i] = delta[places[i]] + (residual.IsEmpty ? 0 : residual[places[i]]);
        if (residual.IsEmpty)
            return;
        for (var i = 0; i < residual.Length; i++)
            residual[i] += delta[i];
        foreach (var place in places)
            residual[place] = 0;
    }

    /// <inheritdoc/>
    public void Decode(UpdateFile file, int set, long offset, Span<float> into)
    {
        ArgumentNullException.ThrowIfNull(file);
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(offset, file.Layout.Elements - into.Length);
        into.Clear();
        var places = GetPlaces(file.Layout);
        var from = FindFirst(places, offset);
        var to = FindFirst(places, offset + into.Length);
        Span<float> values = stackalloc float[Chunk];
        for (; from < to; from += Chunk)
        {
            var found = values[..Math.Min(Chunk, to - from)];
            file.ReadBytes(set, 0, (long)from * sizeof(float), MemoryMarshal.AsBytes(found));
            for (var i = 0; i < found.Length; i++)
                into[(int)(places[from + i] - offset)] = found[i];
        }
    }

    private static int FindFirst(ReadOnlySpan<int> places, long min)
    {
        if (min > int.MaxValue)
            return places.Length;
        var found = places.BinarySearch((int)min);
        return found < 0 ? ~found : found;
    }

    private int[] Draw(int elements, int kept)
    {
        var random = new SplitMix64((ulong)_seed);
        var taken = new ulong[(elements + 63) / 64];
        for (var t = elements - kept; t < elements; t++)
        {
            var place = (int)random.NextBelow(t + 1L);
            if ((taken[place / 64] >> (place % 64) & 1) != 0)
                place = t;
            taken[place / 64] |= 1UL << (place % 64);
        }
        var places = new int[kept];
        var next = 0;
        for (var word = 0; word < taken.Length; word++)
        for (var bits = taken[word]; bits != 0; bits &= bits - 1)
            places[next++] = (word * 64) + BitOperations.TrailingZeroCount(bits);
        return places;
    }

    private sealed record Places(long Elements, int[] Indices);
}
