using System.IO.Hashing;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;

namespace OrleansMl.Data.Datasets;

/// <summary>Interns repeated UTF-8 values, so that each category is allocated once. Not thread-safe.</summary>
/// <param name="values">The number of values expected at a time. A small file does not need the full table.</param>
internal sealed class TextCache(int values)
{
    private const int MaxSlots = 4096;
    private const int MaxCachedLength = 256;

    /// <summary>Up to this length, the first and last eight bytes identify a value.</summary>
    private const int MaxShortLength = 2 * sizeof(ulong);

    private readonly Entry?[] _slots = new Entry?[
        BitOperations.RoundUpToPowerOf2((uint)Math.Clamp(values, 1, MaxSlots))
    ];

    public string Get(ReadOnlySpan<byte> utf8)
    {
        if (utf8.Length is 0 or > MaxCachedLength)
            return Encoding.UTF8.GetString(utf8);

        var (head, tail) = KeyOf(utf8);
        var slot = BitOperations.Crc32C(BitOperations.Crc32C(0, head), tail) & (_slots.Length - 1);
        var isShort = utf8.Length <= MaxShortLength;
        if (
            _slots[slot] is { } known
            && known.Head == head
            && known.Tail == tail
            && known.Length == utf8.Length
            && (isShort || utf8.SequenceEqual(known.Utf8))
        )
            return known.Text;

        var text = Encoding.UTF8.GetString(utf8);
        _slots[slot] = new Entry(head, tail, utf8.Length, isShort ? null : utf8.ToArray(), text);
        return text;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static (ulong Head, ulong Tail) KeyOf(ReadOnlySpan<byte> utf8) =>
        utf8.Length switch
        {
            > MaxShortLength => (XxHash3.HashToUInt64(utf8), 0UL),
            >= sizeof(ulong) => (
                MemoryMarshal.Read<ulong>(utf8),
                MemoryMarshal.Read<ulong>(utf8[^sizeof(ulong)..])
            ),
            >= sizeof(uint) => (
                MemoryMarshal.Read<uint>(utf8),
                MemoryMarshal.Read<uint>(utf8[^sizeof(uint)..])
            ),
            >= sizeof(ushort) => (MemoryMarshal.Read<ushort>(utf8), utf8[^1]),
            _ => (utf8[0], 0UL),
        };

    private sealed record Entry(ulong Head, ulong Tail, int Length, byte[]? Utf8, string Text);
}
