using System.Buffers;
using System.Buffers.Binary;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Core.Features.Corrections;

namespace OrleansMl.Core.Features;

/// <summary>Collects events in any order and builds one <see cref="FeatureBlock"/> per key. Not thread-safe.</summary>
/// <param name="byContent">
/// The tie-break for equal event and availability times. If true, the event with the greater bytes wins; otherwise the last one added. True is
/// for topic events, which have no inherent order and whose blocks keep what later corrections need.
/// </param>
public sealed class FeatureEvents(FeatureLayout layout, bool byContent)
{
    private const int RecordHeader = sizeof(ulong) + (2 * sizeof(int));

    private readonly List<ReadOnlyMemory<byte>> _chunks = [];
    private readonly List<Entry> _entries = [];
    private readonly KeyRevisions _revisions = new(layout.Corrections, keepsIds: byContent);

    /// <summary>The number of events that were written, without retractions.</summary>
    public int Count { get; private set; }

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
        var content = new ArrayBufferWriter<byte>();
        for (var i = 0; i < block.Count; i++)
        {
            content.ResetWrittenCount();
            block.CopyEvent(i, content);
            if (layout.RevisionSize > 0)
            {
                var revision = new EventRevision(block.IdOf(i), IsRetraction: false);
                revision.WriteTo(content.GetSpan(EventRevision.Size));
                content.Advance(EventRevision.Size);
            }
            Append(block.Key, content.WrittenSpan);
        }

        var writer = new FeatureEventWriter(layout);
        for (
            var rest = block.Retractions;
            !rest.IsEmpty;
            rest = rest[KeyRevisions.RetractionSize..]
        )
            Append(
                block.Key,
                writer.WriteRetraction(
                    BinaryPrimitives.ReadInt64LittleEndian(rest),
                    BinaryPrimitives.ReadInt64LittleEndian(rest[sizeof(long)..]),
                    BinaryPrimitives.ReadUInt128LittleEndian(rest[(2 * sizeof(long))..])
                )
            );
        AddRecords(records.WrittenMemory);

        void Append(ReadOnlySpan<byte> key, ReadOnlySpan<byte> bytes)
        {
            var size = RecordSize(key.Length, bytes.Length);
            WriteRecord(hash, key, bytes, records.GetSpan(size));
            records.Advance(size);
        }
    }

    /// <summary>Writes a block for each key, in the order of their hashes.</summary>
    /// <param name="target">Receives the blocks, aligned to 8 bytes.</param>
    /// <param name="index">Receives each key's hash and its block's offset in the target.</param>
    /// <exception cref="InvalidInputException">A key has too many events.</exception>
    public void Write(ArrayBufferWriter<byte> target, Action<ulong, int> index)
    {
        ArgumentNullException.ThrowIfNull(target);
        ArgumentNullException.ThrowIfNull(index);
        var entries = CollectionsMarshal.AsSpan(_entries);
        entries.Sort(new Order(this));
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
                Count += events.Length;
                group = group[same..];
            }
        }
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
        size += section;
        if (size > int.MaxValue / 2)
            throw new InvalidInputException(
                $"Entity key '{System.Text.Encoding.UTF8.GetString(key[..Math.Min(key.Length, 40)])}' has {entries.Length:N0} events ({size >> 20:N0} MiB), which exceeds the limit for one key. Check whether the key is a placeholder, such as 'unknown', that many entities share."
            );
        var block = target.GetSpan(FeatureBlock.Align((int)size))[..FeatureBlock.Align((int)size)];
        block.Clear();
        BinaryPrimitives.WriteInt32LittleEndian(block, block.Length);
        BinaryPrimitives.WriteInt32LittleEndian(block[sizeof(int)..], entries.Length);
        BinaryPrimitives.WriteInt32LittleEndian(block[(2 * sizeof(int))..], key.Length);
        key.CopyTo(block[FeatureBlock.HeaderSize..]);
        if (layout.HasKnown)
            WriteKnown(block[FeatureBlock.Align(FeatureBlock.HeaderSize + key.Length)..], entries);
        var texts = events + (entries.Length * layout.EventSize);
        for (var i = 0; i < entries.Length; i++)
        {
            var content = ContentOf(entries[i])[..^layout.RevisionSize];
            var place = block.Slice(events + (i * layout.EventSize), layout.EventSize);
            content[..layout.EventSize].CopyTo(place);
            content[layout.EventSize..].CopyTo(block[texts..]);
            Move(place, texts - layout.EventSize);
            texts += content.Length - layout.EventSize;
        }
        if (section > 0)
        {
            var offset = block.Length - (int)section;
            BinaryPrimitives.WriteInt32LittleEndian(
                block[FeatureBlock.CorrectionsOffsetAt..],
                offset
            );
            _revisions.WriteSection(block[offset..]);
        }
        target.Advance(block.Length);
    }

    /// <summary>Writes the availability index: the sorted times from which each event is usable, each with the latest event usable by then.</summary>
    private static void WriteKnown(Span<byte> target, ReadOnlySpan<Entry> entries)
    {
        var since = new long[entries.Length];
        var best = new int[entries.Length];
        for (var i = 0; i < entries.Length; i++)
        {
            since[i] = Math.Max(entries[i].Time, entries[i].Known);
            best[i] = i;
        }
        Array.Sort(since, best);
        for (var i = 0; i < entries.Length; i++)
        {
            if (i > 0)
                best[i] = Math.Max(best[i], best[i - 1]);
            BinaryPrimitives.WriteInt64LittleEndian(target[(i * sizeof(long))..], since[i]);
            BinaryPrimitives.WriteInt32LittleEndian(
                target[((entries.Length * sizeof(long)) + (i * sizeof(int)))..],
                best[i]
            );
        }
    }

    /// <summary>Rebases string offsets to the start of the block.</summary>
    private void Move(Span<byte> place, int by)
    {
        for (var i = 0; i < layout.Kinds.Count; i++)
        {
            var value = place[(layout.ValuesAt + (i * sizeof(long)))..];
            if (
                layout.Kinds[i] is Contracts.Datasets.ColumnKind.Text
                && (place[layout.MissingAt + (i / 8)] >> (i % 8) & 1) == 0
            )
                BinaryPrimitives.WriteInt32LittleEndian(
                    value,
                    BinaryPrimitives.ReadInt32LittleEndian(value) + by
                );
        }
    }

    private ReadOnlySpan<byte> RecordOf(Entry entry) => _chunks[entry.Chunk].Span[entry.At..];

    private ReadOnlySpan<byte> KeyOf(Entry entry)
    {
        var record = RecordOf(entry);
        return record.Slice(RecordHeader, LengthsOf(record).Key);
    }

    private ReadOnlySpan<byte> ContentOf(Entry entry)
    {
        var record = RecordOf(entry);
        var (key, content) = LengthsOf(record);
        return record.Slice(RecordHeader + key, content);
    }

    private static (int Key, int Content) LengthsOf(ReadOnlySpan<byte> record) =>
        (
            BinaryPrimitives.ReadInt32LittleEndian(record[sizeof(ulong)..]),
            BinaryPrimitives.ReadInt32LittleEndian(record[(sizeof(ulong) + sizeof(int))..])
        );

    [StructLayout(LayoutKind.Auto)]
    private readonly record struct Entry(ulong Hash, long Time, long Known, int Chunk, int At);

    private readonly struct Order(FeatureEvents events) : IComparer<Entry>
    {
        public int Compare(Entry x, Entry y)
        {
            var order = x.Hash.CompareTo(y.Hash);
            if (order == 0)
                order = x.Time.CompareTo(y.Time);
            if (order == 0)
                order = x.Known.CompareTo(y.Known);
            if (order == 0 && events.IsByContent)
                order = events.ContentOf(x).SequenceCompareTo(events.ContentOf(y));
            if (order == 0)
                order = x.Chunk.CompareTo(y.Chunk);
            return order == 0 ? x.At.CompareTo(y.At) : order;
        }
    }

    private bool IsByContent => byContent;
}
