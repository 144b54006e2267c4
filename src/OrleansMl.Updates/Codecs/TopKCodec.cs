using System.Runtime.InteropServices;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Updates.Codecs;

/// <summary>
/// Sends the largest-magnitude values with their indices. Other values decode as 0 and stay in the device's residual (Aji and Heafield 2017,
/// arXiv 1704.05021).
/// </summary>
/// <remarks>Arrays: <c>indices</c> I32 [k], ascending, in the flat layout; <c>values</c> F32 [k].</remarks>
public sealed class TopKCodec : IUpdateCodec
{
    private const int Indices = 0;
    private const int Values = 1;

    /// <summary>Indices read at a time.</summary>
    private const int Chunk = 2_048;

    private readonly double _share;

    /// <summary>Creates a top-k codec.</summary>
    /// <param name="share">The fraction of values to send, in (0, 1]. The count is rounded up.</param>
    public TopKCodec(double share) => _share = UpdateCodecs.CheckShare(share);

    /// <inheritdoc/>
    public IReadOnlyList<EncodedTensor> Describe(UpdateLayout layout)
    {
        var kept = UpdateCodecs.CountKept(layout, _share);
        return
        [
            new EncodedTensor("indices", SafetensorsType.I32, [kept]),
            new EncodedTensor("values", SafetensorsType.F32, [kept]),
        ];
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
        var kept = UpdateCodecs.CountKept(layout, _share);
        var indices = MemoryMarshal.Cast<byte, int>(
            into.Add("indices", SafetensorsType.I32, [kept])
        );
        var values = MemoryMarshal.Cast<byte, float>(
            into.Add("values", SafetensorsType.F32, [kept])
        );
        if (kept == 0)
            return;
        var all = delta.ToArray();
        for (var i = 0; i < residual.Length; i++)
            all[i] += residual[i];
        var (least, ties) = FindThreshold(all, kept);
        var place = 0;
        for (var i = 0; i < all.Length; i++)
        {
            var magnitude = Magnitude(all[i]);
            if (magnitude < least || (magnitude == least && ties-- <= 0))
                continue;
            indices[place] = i;
            values[place++] = all[i];
            all[i] = 0;
        }
        if (!residual.IsEmpty)
            all.CopyTo(residual);
    }

    /// <inheritdoc/>
    /// <remarks>Decoding the window at offset 0 validates all indices, so a validation pass from the start covers every later read.</remarks>
    public void Decode(UpdateFile file, int set, long offset, Span<float> into)
    {
        ArgumentNullException.ThrowIfNull(file);
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(offset, file.Layout.Elements - into.Length);
        into.Clear();
        var kept = UpdateCodecs.CountKept(file.Layout, _share);
        Span<int> places = stackalloc int[Chunk];
        Span<float> values = stackalloc float[Chunk];
        if (offset == 0)
            Check(file, set, kept, places);
        for (var next = Find(file, set, kept, offset); next < kept; next += Chunk)
        {
            var found = places[..Math.Min(Chunk, kept - next)];
            file.ReadBytes(set, Indices, (long)next * sizeof(int), MemoryMarshal.AsBytes(found));
            var within = found.Length;
            while (within > 0 && found[within - 1] - offset >= into.Length)
                within--;
            file.ReadBytes(
                set,
                Values,
                (long)next * sizeof(float),
                MemoryMarshal.AsBytes(values[..within])
            );
            for (var i = 0; i < within; i++)
            {
                var place = found[i] - offset;
                if (place < 0 || place >= into.Length)
                    throw UnsortedIndicesError();
                into[(int)place] = values[i];
            }
            if (within < found.Length)
                return;
        }
    }

    private static void Check(UpdateFile file, int set, int kept, Span<int> places)
    {
        var last = -1;
        for (var next = 0; next < kept; next += places.Length)
        {
            var found = places[..Math.Min(places.Length, kept - next)];
            file.ReadBytes(set, Indices, (long)next * sizeof(int), MemoryMarshal.AsBytes(found));
            foreach (var place in found)
            {
                if (place <= last)
                    throw UnsortedIndicesError();
                last = place;
            }
        }
        if (last >= file.Layout.Elements)
            throw UnsortedIndicesError();
    }

    /// <summary>Finds the first kept value whose index is at least the offset.</summary>
    private static int Find(UpdateFile file, int set, int kept, long offset)
    {
        Span<int> place = stackalloc int[1];
        var from = 0;
        var to = kept;
        while (from < to)
        {
            var middle = from + ((to - from) / 2);
            file.ReadBytes(set, Indices, (long)middle * sizeof(int), MemoryMarshal.AsBytes(place));
            if (place[0] < offset)
                from = middle + 1;
            else
                to = middle;
        }
        return from;
    }

    private static InvalidDataException UnsortedIndicesError() =>
        new(
            "The update's 'indices' are not increasing, or an index is out of range for the model."
        );

    /// <summary>Finds the k-th largest magnitude and the number of ties to keep, by two 16-bit radix passes instead of a sort.</summary>
    private static (int Least, int Ties) FindThreshold(float[] values, int kept)
    {
        var counts = new int[1 << 16];
        foreach (var value in values)
            counts[Magnitude(value) >> 16]++;
        var (high, left) = FindBucket(counts, kept);
        Array.Clear(counts);
        foreach (var value in values)
        {
            var magnitude = Magnitude(value);
            if (magnitude >> 16 == high)
                counts[magnitude & 0xFFFF]++;
        }
        var (low, ties) = FindBucket(counts, left);
        return ((high << 16) | low, ties);
    }

    /// <summary>Finds the bucket of the k-th largest value, and its rank within that bucket.</summary>
    private static (int Bucket, int Left) FindBucket(int[] counts, int kept)
    {
        var bucket = counts.Length - 1;
        for (; counts[bucket] < kept; bucket--)
            kept -= counts[bucket];
        return (bucket, kept);
    }

    // Non-negative floats sort like their bit patterns.
    private static int Magnitude(float value) =>
        BitConverter.SingleToInt32Bits(value) & int.MaxValue;
}
