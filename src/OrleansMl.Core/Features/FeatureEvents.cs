using System.Buffers;
using System.Buffers.Binary;
using System.IO.Hashing;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Core.Features.Corrections;

namespace OrleansMl.Core.Features;

/// <summary>Collects events in any order and builds one <see cref="FeatureBlock"/> per key. Not thread-safe.</summary>
/// <param name="byContent">
/// The tie-break for equal event and availability times. If true, the event with the greater bytes wins; otherwise the last one added. True is
/// for topic events, which have no inherent order.
/// </param>
public sealed class FeatureEvents(FeatureLayout layout, bool byContent)
{
    private const int RecordHeader = sizeof(ulong) + (2 * sizeof(int));

    private readonly List<ReadOnlyMemory<byte>> _chunks = [];
    private readonly List<Entry> _entries = [];
    private readonly KeyRevisions _revisions = new(layout.Corrections);
    private Entry[] _sorted = [];
    private int[] _bucketEnds = [];

    /// <summary>The number of written events that a correction replaces.</summary>
    public long Corrected => _revisions.Corrected;

    /// <summary>See <see cref="FeatureFileMetadata.SameTime"/>.</summary>
    public long SameTime => _revisions.SameTime;

    /// <summary>Hashes a key. The result must be stable across machines and releases.</summary>
    public static ulong HashOf(ReadOnlySpan<byte> key) => XxHash3.HashToUInt64(key);

    /// <summary>Returns the size of an event record in bytes.</summary>
    public static int RecordSize(int keyLength, int eventLength) =>
        RecordHeader + keyLength + eventLength;

    /// <summary>Writes an event with its key as a record, for <see cref="AddRecords"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void WriteRecord(
        ulong hash,
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> content,
        Span<byte> target
    )
    {
        BinaryPrimitives.WriteUInt64LittleEndian(target, hash);
        BinaryPrimitives.WriteInt32LittleEndian(target[sizeof(ulong)..], key.Length);
        BinaryPrimitives.WriteInt32LittleEndian(
            target[(sizeof(ulong) + sizeof(int))..],
            content.Length
        );
        key.CopyTo(target[RecordHeader..]);
        content.CopyTo(target[(RecordHeader + key.Length)..]);
    }

    /// <summary>Adds contiguous records. The memory must not change afterwards.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AddRecords(ReadOnlyMemory<byte> records)
    {
        var bytes = records.Span;
        for (var at = 0; at < bytes.Length; )
        {
            var record = bytes[at..];
            var (key, content) = LengthsOf(record);
            var moment = record[(RecordHeader + key)..];
            _entries.Add(
                new Entry(
                    BinaryPrimitives.ReadUInt64LittleEndian(record),
                    BinaryPrimitives.ReadInt64LittleEndian(moment),
                    layout.HasKnown
                        ? BinaryPrimitives.ReadInt64LittleEndian(moment[sizeof(long)..])
                        : 0,
                    _chunks.Count,
                    at
                )
            );
            at += RecordHeader + key + content;
        }
        _chunks.Add(records);
    }

    /// <summary>Adds the events of a block again.</summary>
    public void AddBlock(FeatureBlock block)
    {
        var hash = HashOf(block.Key);
        var records = new ArrayBufferWriter<byte>();
        block.CopyTo(layout, Append);
        AddRecords(records.WrittenMemory);

        void Append(ReadOnlySpan<byte> key, ReadOnlySpan<byte> bytes)
        {
            var size = RecordSize(key.Length, bytes.Length);
            WriteRecord(hash, key, bytes, records.GetSpan(size));
            records.Advance(size);
        }
    }

    /// <summary>Writes a block for each key, in the order of their hashes, and forgets the events.</summary>
    /// <param name="target">Receives the blocks, aligned to 8 bytes.</param>
    /// <param name="index">Receives each key's hash and its block's offset in the target.</param>
    /// <exception cref="InvalidInputException">A key has too many events.</exception>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Write(ArrayBufferWriter<byte> target, Action<ulong, int> index)
    {
        ArgumentNullException.ThrowIfNull(target);
        ArgumentNullException.ThrowIfNull(index);
        var entries = Sort();
        for (var start = 0; start < entries.Length; )
        {
            var end = start + 1;
            while (end < entries.Length && entries[end].Hash == entries[start].Hash)
                end++;
            var group = entries[start..end];
            start = end;
            // A hash collision is extremely unlikely, but it must not mix two keys' events.
            while (group.Length > 0)
            {
                var key = KeyOf(group[0]);
                var same = 1;
                while (same < group.Length && KeyOf(group[same]).SequenceEqual(key))
                    same++;
                if (same < group.Length)
                    same = Part(group, key);
                var hash = group[0].Hash;
                var events = ResolveCorrections(group[..same]);
                if (!events.IsEmpty || _revisions.SectionSize > 0)
                {
                    index(hash, target.WrittenCount);
                    WriteBlock(key, events, target);
                }

                group = group[same..];
            }
        }
        _entries.Clear();
        _chunks.Clear();
    }

    /// <summary>Distributes the entries by hash first, so that most buckets hold one key, often already in order.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private Span<Entry> Sort()
    {
        var entries = CollectionsMarshal.AsSpan(_entries);
        if (_sorted.Length < entries.Length)
        {
            _sorted = new Entry[_entries.Capacity];
            _bucketEnds = new int[_entries.Capacity];
        }
        if (entries.IsEmpty)
            return entries;

        // The entries of one partition share the leading bits of their hashes.
        var differing = 0UL;
        foreach (var entry in entries)
            differing |= entry.Hash ^ entries[0].Hash;
        var bits = BitOperations.Log2((uint)entries.Length);
        var shift = Math.Max(0, BitOperations.Log2(differing) + 1 - bits);
        var ends = _bucketEnds.AsSpan(0, 1 << bits);
        var mask = (ulong)ends.Length - 1;

        ends.Clear();
        foreach (var entry in entries)
            ends[(int)((entry.Hash >> shift) & mask)]++;
        var start = 0;
        foreach (ref var end in ends)
            (end, start) = (start, start + end);
        foreach (var entry in entries)
            _sorted[ends[(int)((entry.Hash >> shift) & mask)]++] = entry;

        Comparison<Entry> compare = Compare;
        start = 0;
        foreach (var end in ends)
        {
            var bucket = _sorted.AsSpan(start..end);
            if (!IsSorted(bucket))
                bucket.Sort(compare);
            start = end;
        }
        return _sorted.AsSpan(0, entries.Length);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private bool IsSorted(ReadOnlySpan<Entry> entries)
    {
        for (var i = 1; i < entries.Length; i++)
        {
            if (Compare(entries[i - 1], entries[i]) > 0)
                return false;
        }
        return true;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int Compare(Entry x, Entry y)
    {
        var order = x.Hash.CompareTo(y.Hash);
        if (order == 0)
            order = x.Time.CompareTo(y.Time);
        if (order == 0)
            order = x.Known.CompareTo(y.Known);
        if (order == 0 && byContent)
            order = ContentOf(x).SequenceCompareTo(ContentOf(y));
        if (order == 0)
            order = x.Chunk.CompareTo(y.Chunk);
        return order == 0 ? x.At.CompareTo(y.At) : order;
    }

    /// <summary>Resolves the corrections among a key's entries and returns those that are not retractions.</summary>
    private Span<Entry> ResolveCorrections(Span<Entry> entries)
    {
        if (layout.Corrections is CorrectionRule.None)
            return entries;

        _revisions.Clear();
        var kept = 0;
        foreach (var entry in entries)
        {
            var revision = EventRevision.ReadFromEnd(ContentOf(entry));
            _revisions.Add(entry.Time, layout.HasKnown ? entry.Known : entry.Time, revision);
            if (!revision.IsRetraction)
                entries[kept++] = entry;
        }
        _revisions.Resolve();
        return entries[..kept];
    }

    /// <summary>Stably partitions the entries so that the given key's come first.</summary>
    private int Part(Span<Entry> group, ReadOnlySpan<byte> key)
    {
        List<Entry> own = [];
        List<Entry> others = [];
        foreach (var entry in group)
            (KeyOf(entry).SequenceEqual(key) ? own : others).Add(entry);
        CollectionsMarshal.AsSpan(own).CopyTo(group);
        CollectionsMarshal.AsSpan(others).CopyTo(group[own.Count..]);
        return own.Count;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void WriteBlock(
        ReadOnlySpan<byte> key,
        ReadOnlySpan<Entry> entries,
        ArrayBufferWriter<byte> target
    )
    {
        var events = FeatureBlock.EventsAt(key.Length, entries.Length, layout);
        var size = (long)events;
        foreach (var entry in entries)
            size += ContentOf(entry).Length - layout.RevisionSize;
        var section = _revisions.SectionSize;
        var length = FeatureBlock.RequireSize(size + section, key, entries.Length);
        var block = target.GetSpan(length)[..length];
        block.Clear();
        FeatureBlock.WriteHeader(
            block,
            key,
            entries.Length,
            section > 0 ? length - (int)section : 0
        );
        var texts = events + (entries.Length * layout.EventSize);
        for (var i = 0; i < entries.Length; i++)
        {
            var content = ContentOf(entries[i])[..^layout.RevisionSize];
            var place = block.Slice(events + (i * layout.EventSize), layout.EventSize);
            content[..layout.EventSize].CopyTo(place);
            if (layout.TextValues.Length == 0)
                continue;

            content[layout.EventSize..].CopyTo(block[texts..]);
            Move(place, texts - layout.EventSize);
            texts += content.Length - layout.EventSize;
        }
        FeatureBlock.WriteAvailability(block, layout);
        if (section > 0)
            _revisions.WriteSection(block[^(int)section..]);
        target.Advance(block.Length);
    }

    /// <summary>Rebases string offsets to the start of the block.</summary>
    private void Move(Span<byte> place, int by)
    {
        foreach (var i in layout.TextValues)
        {
            var value = place[(layout.ValuesAt + (i * sizeof(long)))..];
            if ((place[layout.MissingAt + (i / 8)] >> (i % 8) & 1) == 0)
                BinaryPrimitives.WriteInt32LittleEndian(
                    value,
                    BinaryPrimitives.ReadInt32LittleEndian(value) + by
                );
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ReadOnlySpan<byte> RecordOf(Entry entry) => _chunks[entry.Chunk].Span[entry.At..];

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ReadOnlySpan<byte> KeyOf(Entry entry)
    {
        var record = RecordOf(entry);
        return record.Slice(RecordHeader, LengthsOf(record).Key);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ReadOnlySpan<byte> ContentOf(Entry entry)
    {
        var record = RecordOf(entry);
        var (key, content) = LengthsOf(record);
        return record.Slice(RecordHeader + key, content);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static (int Key, int Content) LengthsOf(ReadOnlySpan<byte> record) =>
        (
            BinaryPrimitives.ReadInt32LittleEndian(record[sizeof(ulong)..]),
            BinaryPrimitives.ReadInt32LittleEndian(record[(sizeof(ulong) + sizeof(int))..])
        );

    [StructLayout(LayoutKind.Auto)]
    private readonly record struct Entry(ulong Hash, long Time, long Known, int Chunk, int At);
}
