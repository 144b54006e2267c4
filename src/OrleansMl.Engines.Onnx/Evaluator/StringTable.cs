using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace OrleansMl.Engines.Onnx.Evaluator;

/// <summary>Numbers strings, and finds them by their bytes without decoding them. Thread-safe once all are added.</summary>
internal sealed class StringTable
{
    public const int Unknown = -1;

    private const int BucketsPerString = 4;
    private const int BytesPerString = 64;

    private readonly List<byte[]> _strings = [];

    // Open addressing. A bucket holds an ID plus 1, or 0 if it is free.
    private int[] _buckets = new int[BucketsPerString];

    public long Bytes => _strings.Sum(text => (long)BytesPerString + text.Length);

    public byte[] this[int id] => _strings[id];

    /// <summary>Returns a string's ID, and adds the string if it is new.</summary>
    public int Add(byte[] text)
    {
        if (Find(text) is not Unknown and var known)
            return known;

        if (_strings.Count * BucketsPerString == _buckets.Length)
        {
            _buckets = new int[2 * _buckets.Length];
            for (var id = 0; id < _strings.Count; id++)
                BucketOf(_strings[id]) = id + 1;
        }
        _strings.Add(text);
        BucketOf(text) = _strings.Count;
        return _strings.Count - 1;
    }

    public int Find(ReadOnlySpan<byte> text) => BucketOf(text) - 1;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private ref int BucketOf(ReadOnlySpan<byte> text)
    {
        for (var hash = Hash(text); ; hash++)
        {
            ref var bucket = ref _buckets[hash & (_buckets.Length - 1)];
            if (bucket == 0 || text.SequenceEqual(_strings[bucket - 1]))
                return ref bucket;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int Hash(ReadOnlySpan<byte> text)
    {
        var hash = (uint)text.Length;
        if (text.Length < sizeof(uint))
        {
            foreach (var next in text)
                hash = BitOperations.Crc32C(hash, next);
            return (int)hash;
        }

        foreach (var word in MemoryMarshal.Cast<byte, uint>(text[..^1]))
            hash = BitOperations.Crc32C(hash, word);
        return (int)BitOperations.Crc32C(hash, MemoryMarshal.Read<uint>(text[^sizeof(uint)..]));
    }
}
