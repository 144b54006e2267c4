using System.IO.Hashing;
using System.Numerics;
using System.Text;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Data.Datasets;

/// <summary>Interns repeated UTF-8 values, so that each category is allocated once. Not thread-safe.</summary>
/// <param name="values">The number of values expected at a time. A small file does not need the full table.</param>
internal sealed class TextCache(int values)
{
    /// <summary>More would be a large object, which only a full garbage collection frees.</summary>
    private const int MaxSlots = 2_048;
    private const int MaxCachedLength = 256;

    private readonly Entry[] _slots = new Entry[
        BitOperations.RoundUpToPowerOf2((uint)Math.Clamp(values, 1, MaxSlots))
    ];

    public string Get(ReadOnlySpan<byte> utf8)
    {
        if (utf8.Length > MaxCachedLength)
            return Encoding.UTF8.GetString(utf8);

        var isShort = utf8.Length <= ShortText.MaxLength;
        var (head, tail) = isShort ? ShortText.Pack(utf8) : (XxHash3.HashToUInt64(utf8), 0UL);
        var slot = BitOperations.Crc32C(BitOperations.Crc32C(0, head), tail) & (_slots.Length - 1);
        ref var known = ref _slots[slot];
        if (
            known.Text is not null
            && known.Head == head
            && known.Tail == tail
            && known.Length == utf8.Length
            && (isShort || utf8.SequenceEqual(known.Utf8))
        )
            return known.Text;

        var text = Encoding.UTF8.GetString(utf8);
        known = new Entry(head, tail, utf8.Length, isShort ? null : utf8.ToArray(), text);
        return text;
    }

    private readonly record struct Entry(
        ulong Head,
        ulong Tail,
        int Length,
        byte[]? Utf8,
        string? Text
    );
}
