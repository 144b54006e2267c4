using System.IO.Hashing;
using System.Text;

namespace OrleansMl.Data.Datasets;

/// <summary>Interns repeated UTF-8 values, so that each category is allocated once. Not thread-safe.</summary>
/// <param name="values">The number of values expected at a time. A small file does not need the full table, which is a large object.</param>
internal sealed class TextCache(int values = int.MaxValue)
{
    private const int MaxSlots = 4096;
    private const int MaxCachedLength = 256;

    private readonly (ulong Hash, byte[] Utf8, string Text)[] _slots = new (ulong, byte[], string)[
        Math.Clamp(values, 1, MaxSlots)
    ];

    public string Get(ReadOnlySpan<byte> utf8)
    {
        if (utf8.Length > MaxCachedLength)
            return Encoding.UTF8.GetString(utf8);
        var hash = XxHash3.HashToUInt64(utf8);
        ref var slot = ref _slots[hash % (uint)_slots.Length];
        if (slot.Utf8 is null || slot.Hash != hash || !utf8.SequenceEqual(slot.Utf8))
            slot = (hash, utf8.ToArray(), Encoding.UTF8.GetString(utf8));
        return slot.Text;
    }
}
