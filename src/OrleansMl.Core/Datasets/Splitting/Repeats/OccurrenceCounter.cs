using System.Numerics;
using System.Runtime.InteropServices;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Datasets.Splitting.Repeats;

/// <summary>Counts rows by hash, in a table with linear probing. When full, it forgets the rarest ones. Not thread-safe.</summary>
public sealed class OccurrenceCounter(int capacity = OccurrenceCounter.DefaultCapacity)
{
    /// <summary>About 25 MB.</summary>
    private const int DefaultCapacity = 1_300_000;

    private const double MaxLoad = 0.65;
    private const int MinSlots = 32;
    private const int Growth = 4;

    /// <summary>The cache misses that a processor can overlap, with room to spare.</summary>
    private const int Lookahead = 32;

    private Slot[] _slots = new Slot[MinSlots];
    private int _count;

    public long Rows { get; private set; }

    /// <summary>The number of distinct rows; an upper bound unless <see cref="IsExact"/>.</summary>
    public long DistinctRows { get; private set; }

    /// <summary>Whether no row was forgotten.</summary>
    public bool IsExact { get; private set; } = true;

    public bool HasRepeats => DistinctRows < Rows;

    /// <summary>Returns how often a row that was added is known to occur.</summary>
    public int CountOf(ulong hash) => Math.Max(1, Find(hash).Count);

    /// <summary>Adds a row, and returns how often it occurred before.</summary>
    public int Add(ulong hash)
    {
        if (_count > capacity)
            ForgetRarest();
        if (_count > MaxLoad * _slots.Length)
            Grow();

        ref var slot = ref Find(hash);
        var earlier = slot.Count;
        slot = new(hash, earlier + 1);
        Rows++;
        if (earlier == 0)
        {
            _count++;
            DistinctRows++;
        }
        return earlier;
    }

    /// <summary>Adds rows, several times as fast as one by one.</summary>
    public void AddRange(ReadOnlySpan<ulong> hashes)
    {
        for (var start = 0; start < hashes.Length; start += Lookahead)
        {
            var some = hashes.Slice(start, Math.Min(Lookahead, hashes.Length - start));

            // These reads only bring the slots into the processor's cache, all at the same time.
            foreach (var hash in some)
                _ = Volatile.Read(ref _slots[FirstSlotOf(hash)].Count);
            foreach (var hash in some)
                Add(hash);
        }
    }

    private int FirstSlotOf(ulong hash) =>
        (int)(
            unchecked(hash * SplitMix64.Increment)
            >> (BitOperations.LeadingZeroCount((ulong)_slots.Length) + 1)
        );

    private ref Slot Find(ulong hash)
    {
        var slots = _slots;
        var index = FirstSlotOf(hash);
        while (slots[index].Count > 0 && slots[index].Hash != hash)
            index = (index + 1) & (slots.Length - 1);
        return ref slots[index];
    }

    private void Grow()
    {
        var earlier = _slots;
        var isLast = capacity < MaxLoad * 2 * earlier.Length;
        _slots = new Slot[earlier.Length * (isLast ? 2 : Growth)];
        Refill(earlier);
    }

    private void ForgetRarest()
    {
        IsExact = false;
        for (var limit = 1L; _count > capacity / 2; limit *= 2)
        {
            var kept = Array.FindAll(_slots, slot => slot.Count > limit);
            Array.Clear(_slots);
            Refill(kept);
            _count = kept.Length;
        }
    }

    private void Refill(Slot[] slots)
    {
        foreach (var slot in slots)
        {
            if (slot.Count > 0)
                Find(slot.Hash) = slot;
        }
    }

    /// <summary>A count of 0 marks a free slot.</summary>
    [StructLayout(LayoutKind.Sequential, Pack = sizeof(int))]
    private struct Slot(ulong hash, int count)
    {
        public ulong Hash = hash;
        public int Count = count;
    }
}
