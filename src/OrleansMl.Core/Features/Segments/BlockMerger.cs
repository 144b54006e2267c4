using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using OrleansMl.Core.Features.Corrections;

namespace OrleansMl.Core.Features.Segments;

/// <summary>Merges slices of one key's blocks in the order that a single file would have. Thread-safe.</summary>
/// <param name="byContent">See <see cref="FeatureEvents"/>.</param>
internal sealed class BlockMerger(IFeatureFile[] files, FeatureLayout layout, bool byContent)
{
    /// <summary>Returns the bytes of the merged block.</summary>
    /// <exception cref="Contracts.InvalidInputException">The key has too many events.</exception>
    public int Measure(ReadOnlySpan<byte> key, ReadOnlySpan<BlockSlice> slices)
    {
        var count = 0;
        var texts = 0L;
        foreach (var slice in slices)
        {
            count += slice.Count;
            foreach (var value in layout.TextValues)
            {
                var block = BlockOf(slice);
                for (var i = slice.Start; i < slice.End; i++)
                    texts += block.IsMissing(i, value) ? 0 : block.TextOf(i, value).Length;
            }
        }

        var eventsAt = FeatureBlock.EventsAt(key.Length, count, layout);
        return FeatureBlock.RequireSize(
            eventsAt + ((long)count * (layout.EventSize + ReplacementSize)) + texts,
            key,
            count
        );
    }

    /// <summary>Writes the merged block, and empties the slices. The block has no ids, so it cannot be merged again.</summary>
    /// <param name="slices">Nonempty slices, of the newest file first.</param>
    /// <param name="target">As many bytes as <see cref="Measure"/> returns.</param>
    public FeatureBlock Merge(ReadOnlySpan<byte> key, Span<BlockSlice> slices, Span<byte> target)
    {
        Span<long> heads = stackalloc long[slices.Length];
        var count = 0;
        for (var i = 0; i < slices.Length; i++)
        {
            count += slices[i].Count;
            heads[i] = BlockOf(slices[i]).TimeOf(slices[i].Start);
        }

        var eventsAt = FeatureBlock.EventsAt(key.Length, count, layout);
        var replacementsAt = eventsAt + (count * layout.EventSize);
        var textsAt = replacementsAt + (count * ReplacementSize);
        var replacements = MemoryMarshal.Cast<byte, long>(target[replacementsAt..textsAt]);
        FeatureBlock.WriteHeader(target, key, count, replacements.IsEmpty ? 0 : replacementsAt);

        for (var written = 0; written < count; )
        {
            var (next, limit) = FindNext(slices, heads);
            var block = BlockOf(slices[next]);
            var (_, _, start, end) = slices[next];
            var stop = block.TimeOf(end - 1) < limit ? end : start + 1;
            while (stop < end && block.TimeOf(stop) < limit)
                stop++;

            var events = target[(eventsAt + (written * layout.EventSize))..];
            block.EventsOf(start, stop).CopyTo(events);
            foreach (var value in layout.TextValues)
                textsAt = CopyTexts(block, start..stop, value, events, target, textsAt);
            for (var i = start; i < stop && !replacements.IsEmpty; i++)
                replacements[written + i - start] = block.ReplacedAt(i);

            written += stop - start;
            slices[next] = slices[next] with { Start = stop };
            heads[next] = stop < end ? block.TimeOf(stop) : long.MaxValue;
        }

        FeatureBlock.WriteAvailability(target, layout);
        return new FeatureBlock(target, layout);
    }

    private int ReplacementSize => layout.Corrections is CorrectionRule.None ? 0 : sizeof(long);

    private FeatureBlock BlockOf(BlockSlice slice) => files[slice.File].BlockAt(slice.Position);

    /// <summary>Returns the slice with the earliest event, and the time of the earliest event of the others.</summary>
    private (int Slice, long Limit) FindNext(
        ReadOnlySpan<BlockSlice> slices,
        ReadOnlySpan<long> heads
    )
    {
        var next = 0;
        var limit = long.MaxValue;
        for (var i = 1; i < slices.Length; i++)
        {
            if (slices[i].Count == 0)
                continue;

            limit = Math.Min(limit, Math.Max(heads[i], heads[next]));
            if (
                heads[i] < heads[next]
                || (heads[i] == heads[next] && WinsTie(slices[i], slices[next]))
            )
                next = i;
        }
        return (next, limit);
    }

    /// <summary>Returns whether the first event of an older file precedes that of a newer file with the same time.</summary>
    private bool WinsTie(BlockSlice older, BlockSlice newer)
    {
        var order = BlockOf(older)
            .KnownOf(older.Start)
            .CompareTo(BlockOf(newer).KnownOf(newer.Start));
        if (order == 0 && byContent)
            order = ContentOf(older).SequenceCompareTo(ContentOf(newer));
        return order <= 0;
    }

    private ReadOnlySpan<byte> ContentOf(BlockSlice slice)
    {
        var content = new ArrayBufferWriter<byte>();
        BlockOf(slice).CopyEvent(slice.Start, content);
        return content.WrittenSpan;
    }

    /// <summary>Copies the strings of one value, points the copied events at them, and returns their end.</summary>
    private int CopyTexts(
        in FeatureBlock block,
        Range range,
        int value,
        Span<byte> events,
        Span<byte> target,
        int at
    )
    {
        var slot = layout.ValuesAt + (value * sizeof(long));
        for (var i = range.Start.Value; i < range.End.Value; i++, slot += layout.EventSize)
        {
            if (block.IsMissing(i, value))
                continue;

            var text = block.TextOf(i, value);
            text.CopyTo(target[at..]);
            BinaryPrimitives.WriteInt32LittleEndian(events[slot..], at);
            at += text.Length;
        }
        return at;
    }
}
