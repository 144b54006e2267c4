using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Features.Corrections;

namespace OrleansMl.Core.Features;

/// <summary>
/// All events of one key, ordered by event time, then availability time, then source order. The layout is the same on disk and in memory:
/// length, count, key, availability index, events, strings. A last section, written by <see cref="KeyRevisions"/>, is optional.
/// </summary>
public readonly ref struct FeatureBlock
{
    internal const int HeaderSize = 4 * sizeof(int);

    // The place in the header of the offset of the section with corrections, which is 0 without one.
    private const int CorrectionsOffsetAt = 3 * sizeof(int);
    private const int MaxSize = int.MaxValue / 2;
    private const int ShortSearch = 8;

    private readonly ReadOnlySpan<byte> _bytes;
    private readonly FeatureLayout _layout;
    private readonly int _since;
    private readonly int _events;
    private readonly int _corrections;

    /// <param name="bytes">The block, possibly followed by other data.</param>
    public FeatureBlock(ReadOnlySpan<byte> bytes, FeatureLayout layout)
    {
        ArgumentNullException.ThrowIfNull(layout);
        _bytes = bytes;
        _layout = layout;
        Count = BinaryPrimitives.ReadInt32LittleEndian(bytes[sizeof(int)..]);
        var key = BinaryPrimitives.ReadInt32LittleEndian(bytes[(2 * sizeof(int))..]);
        Key = bytes.Slice(HeaderSize, key);
        _since = Align(HeaderSize + key);
        _events = EventsAt(key, Count, layout);
        _corrections = BinaryPrimitives.ReadInt32LittleEndian(bytes[CorrectionsOffsetAt..]);
    }

    /// <summary>The number of events.</summary>
    public int Count { get; }

    /// <summary>The entity key in UTF-8.</summary>
    public ReadOnlySpan<byte> Key { get; }

    /// <summary>Reads a block's length from its header.</summary>
    public static int LengthOf(ReadOnlySpan<byte> bytes) =>
        BinaryPrimitives.ReadInt32LittleEndian(bytes);

    /// <summary>Finds the newest event that had happened and was available at a time, corrected or not; -1: there is none.</summary>
    public int Find(long at)
    {
        if (!_layout.HasKnown)
            return CountOccurredBy(at) - 1;
        var low = 0;
        var high = Count;
        while (low < high)
        {
            var middle = low + ((high - low) / 2);
            if (
                BinaryPrimitives.ReadInt64LittleEndian(_bytes[(_since + (middle * sizeof(long)))..])
                <= at
            )
                low = middle + 1;
            else
                high = middle;
        }
        return low == 0
            ? -1
            : BinaryPrimitives.ReadInt32LittleEndian(
                _bytes[(_since + (Count * sizeof(long)) + ((low - 1) * sizeof(int)))..]
            );
    }

    /// <summary>Counts the events that had occurred by a timestamp, whether or not they were available. The count is also their exclusive end index.</summary>
    public int CountOccurredBy(long at)
    {
        var (low, high) = Count > ShortSearch ? Bracket(at) : (0, Count);
        while (low < high)
        {
            var middle = low + ((high - low) / 2);
            if (TimeOf(middle) <= at)
                low = middle + 1;
            else
                high = middle;
        }
        return low;
    }

    /// <summary>Returns the event time.</summary>
    public long TimeOf(int index) =>
        BinaryPrimitives.ReadInt64LittleEndian(_bytes[(_events + (index * _layout.EventSize))..]);

    /// <summary>Returns the time at which an event became available.</summary>
    public long KnownOf(int index) =>
        _layout.HasKnown
            ? BinaryPrimitives.ReadInt64LittleEndian(Event(index)[sizeof(long)..])
            : long.MinValue;

    /// <summary>Returns the time from which a correction replaces an event; <see cref="long.MaxValue"/>: none does.</summary>
    public long ReplacedAt(int index) =>
        _corrections == 0
            ? KeyRevisions.Never
            : BinaryPrimitives.ReadInt64LittleEndian(
                _bytes[(_corrections + (index * sizeof(long)))..]
            );

    /// <summary>Checks whether an event was available at a time and not yet replaced.</summary>
    public bool IsCurrent(int index, long at) => KnownOf(index) <= at && at < ReplacedAt(index);

    internal FeatureLayout Layout => _layout;

    /// <summary>Whether every event is current at every time.</summary>
    internal bool IsAlwaysCurrent => !_layout.HasKnown && _corrections == 0;

    /// <summary>The number of retractions that the block keeps.</summary>
    internal int RetractionCount => Retractions.Length / KeyRevisions.RetractionSize;

    internal (long Time, long Known, UInt128 Id) RetractionAt(int index)
    {
        var bytes = Retractions[(index * KeyRevisions.RetractionSize)..];
        return (
            BinaryPrimitives.ReadInt64LittleEndian(bytes),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[sizeof(long)..]),
            BinaryPrimitives.ReadUInt128LittleEndian(bytes[(2 * sizeof(long))..])
        );
    }

    private ReadOnlySpan<byte> Retractions =>
        Ids.IsEmpty ? default : Ids[(Count * EventRevision.IdSize)..];

    private ReadOnlySpan<byte> Ids =>
        _corrections == 0
            ? default
            : _bytes[(_corrections + (Count * sizeof(long)))..LengthOf(_bytes)];

    /// <summary>Returns an event's <see cref="EventRevision.Id"/>; 0 if the block keeps none.</summary>
    internal UInt128 IdOf(int index) =>
        Ids.IsEmpty
            ? 0
            : BinaryPrimitives.ReadUInt128LittleEndian(Ids[(index * EventRevision.IdSize)..]);

    /// <summary>Checks whether another block has the same events and corrections. It may also keep identities that this block lacks.</summary>
    internal bool HasEventsOf(FeatureBlock other)
    {
        if (Count != other.Count || !Retractions.SequenceEqual(other.Retractions))
            return false;
        if (!Ids.IsEmpty && !Ids.SequenceEqual(other.Ids))
            return false;

        var mine = new ArrayBufferWriter<byte>();
        var theirs = new ArrayBufferWriter<byte>();
        for (var i = 0; i < Count; i++)
        {
            if (ReplacedAt(i) != other.ReplacedAt(i))
                return false;

            CopyEvent(i, mine);
            other.CopyEvent(i, theirs);
        }
        return mine.WrittenSpan.SequenceEqual(theirs.WrittenSpan);
    }

    /// <summary>Whether an event lacks a value.</summary>
    public bool IsMissing(int index, int value) =>
        (Event(index)[_layout.MissingAt + (value / 8)] >> (value % 8) & 1) != 0;

    /// <summary>Returns the raw bits of a non-string value.</summary>
    public long BitsOf(int index, int value) =>
        BinaryPrimitives.ReadInt64LittleEndian(
            Event(index)[(_layout.ValuesAt + (value * sizeof(long)))..]
        );

    /// <summary>Returns a string value as UTF-8.</summary>
    public ReadOnlySpan<byte> TextOf(int index, int value)
    {
        var place = Event(index)[(_layout.ValuesAt + (value * sizeof(long)))..];
        return _bytes.Slice(
            BinaryPrimitives.ReadInt32LittleEndian(place),
            BinaryPrimitives.ReadInt32LittleEndian(place[sizeof(int)..])
        );
    }

    /// <summary>Copies an event in the format that <see cref="FeatureEventWriter"/> produces.</summary>
    internal void CopyEvent(int index, IBufferWriter<byte> target)
    {
        var place = Event(index);
        var texts = 0;
        for (var i = 0; i < _layout.Kinds.Count; i++)
        {
            if (IsText(index, i))
                texts += TextOf(index, i).Length;
        }
        var copy = target.GetSpan(place.Length + texts)[..(place.Length + texts)];
        place.CopyTo(copy);
        var end = place.Length;
        for (var i = 0; i < _layout.Kinds.Count; i++)
        {
            if (!IsText(index, i))
                continue;
            var text = TextOf(index, i);
            text.CopyTo(copy[end..]);
            BinaryPrimitives.WriteInt32LittleEndian(
                copy[(_layout.ValuesAt + (i * sizeof(long)))..],
                end
            );
            end += text.Length;
        }
        target.Advance(copy.Length);
    }

    /// <summary>Returns the bytes of consecutive events, whose strings remain in this block.</summary>
    internal ReadOnlySpan<byte> EventsOf(int start, int end) =>
        _bytes.Slice(_events + (start * _layout.EventSize), (end - start) * _layout.EventSize);

    /// <summary>Passes on the events and retractions as <see cref="FeatureEventWriter"/> wrote them.</summary>
    /// <param name="layout">The view's layout, because that of a file lacks the correction rule.</param>
    internal void CopyTo(FeatureLayout layout, SourceRowConverter.EventCallback take)
    {
        var content = new ArrayBufferWriter<byte>();
        for (var i = 0; i < Count; i++)
        {
            content.ResetWrittenCount();
            CopyEvent(i, content);
            if (layout.RevisionSize > 0)
            {
                var revision = new EventRevision(IdOf(i), IsRetraction: false);
                revision.WriteTo(content.GetSpan(EventRevision.Size));
                content.Advance(EventRevision.Size);
            }
            take(Key, content.WrittenSpan);
        }

        var writer = new FeatureEventWriter(layout);
        for (var i = 0; i < RetractionCount; i++)
        {
            var (time, known, id) = RetractionAt(i);
            take(Key, writer.WriteRetraction(time, known, id));
        }
    }

    /// <summary>Writes the header and the key of a block whose other bytes the caller fills.</summary>
    internal static void WriteHeader(
        Span<byte> block,
        ReadOnlySpan<byte> key,
        int count,
        int correctionsAt
    )
    {
        BinaryPrimitives.WriteInt32LittleEndian(block, block.Length);
        BinaryPrimitives.WriteInt32LittleEndian(block[sizeof(int)..], count);
        BinaryPrimitives.WriteInt32LittleEndian(block[(2 * sizeof(int))..], key.Length);
        BinaryPrimitives.WriteInt32LittleEndian(block[CorrectionsOffsetAt..], correctionsAt);
        key.CopyTo(block[HeaderSize..]);
    }

    /// <summary>
    /// Writes the availability index of a block that has its header and events: the sorted times from which each event is usable, each
    /// with the latest event usable by then.
    /// </summary>
    internal static void WriteAvailability(Span<byte> bytes, FeatureLayout layout)
    {
        if (!layout.HasKnown)
            return;

        var block = new FeatureBlock(bytes, layout);
        var index = bytes[block._since..block._events];
        var since = MemoryMarshal.Cast<byte, long>(index)[..block.Count];
        var best = MemoryMarshal.Cast<byte, int>(index[(block.Count * sizeof(long))..])[
            ..block.Count
        ];
        for (var i = 0; i < block.Count; i++)
        {
            since[i] = Math.Max(block.TimeOf(i), block.KnownOf(i));
            best[i] = i;
        }
        since.Sort(best);
        for (var i = 1; i < block.Count; i++)
            best[i] = Math.Max(best[i], best[i - 1]);
    }

    /// <summary>Returns a block's size in bytes, aligned.</summary>
    /// <exception cref="InvalidInputException">The key has too many events.</exception>
    internal static int RequireSize(long size, ReadOnlySpan<byte> key, long events) =>
        size <= MaxSize
            ? Align((int)size)
            : throw new InvalidInputException(
                $"Entity key '{Encoding.UTF8.GetString(key[..Math.Min(key.Length, 40)])}' has {events:N0} events ({size >> 20:N0} MiB), which exceeds the limit for one key. Check whether the key is a placeholder, such as 'unknown', that many entities share."
            );

    /// <summary>Narrows a search by galloping from the place that evenly spread events would give, which touches few cache lines.</summary>
    private (int Low, int High) Bracket(long at)
    {
        var first = TimeOf(0);
        var last = TimeOf(Count - 1);
        if (at < first || at >= last)
            return at < first ? (0, 0) : (Count, Count);

        var low = (int)((double)(at - first) / (last - first) * (Count - 1));
        var high = low;
        for (var step = 1; TimeOf(low) > at; step *= 2)
        {
            high = low;
            low = Math.Max(0, low - step);
        }
        for (var step = 1; TimeOf(high) <= at; step *= 2)
        {
            low = high;
            high = Math.Min(Count - 1, high + step);
        }
        return (low + 1, high);
    }

    private bool IsText(int index, int value) =>
        _layout.Kinds[value] is ColumnKind.Text && !IsMissing(index, value);

    internal static int Align(int length) => (length + 7) & ~7;

    internal static int EventsAt(int keyLength, int count, FeatureLayout layout) =>
        Align(
            Align(HeaderSize + keyLength)
                + (layout.HasKnown ? count * (sizeof(long) + sizeof(int)) : 0)
        );

    private ReadOnlySpan<byte> Event(int index) =>
        _bytes.Slice(_events + (index * _layout.EventSize), _layout.EventSize);
}
