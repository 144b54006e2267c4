using System.Buffers;
using OrleansMl.Core.Features.Windows;

namespace OrleansMl.Core.Features.Segments;

/// <summary>
/// Reads the files of a view as if they were one. A read skips the files and events that cannot affect it, and copies events only if
/// several files remain. Thread-safe.
/// </summary>
public sealed class FeatureSegments
{
    private readonly IFeatureFile[] _files;
    private readonly (long Oldest, long Newest, bool IsComplete)[] _ranges;
    private readonly long _newest;
    private readonly FeatureLayout _layout;
    private readonly FeatureReader _reader;
    private readonly BlockMerger _merger;

    /// <param name="files">The files in the order of the table's rows.</param>
    public FeatureSegments(IReadOnlyList<IFeatureFile> files, FeatureViewPlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        _files = [.. files];
        _ranges =
        [
            .. _files
                .Select(file => file.Metadata)
                .Select(file =>
                    (file.Oldest ?? long.MinValue, file.Newest ?? long.MaxValue, file.IsComplete)
                ),
        ];
        _newest = _ranges.Max(range => range.Newest);
        _layout = plan.Layout;
        _reader = plan.Reader;
        _merger = new BlockMerger(_files, _layout, plan.HasTopic);
    }

    public IReadOnlyList<IFeatureFile> Files => _files;

    /// <summary>Checks whether a key has an event at any time.</summary>
    public bool Contains(ulong hash, ReadOnlySpan<byte> key)
    {
        Span<BlockSlice> slices = stackalloc BlockSlice[_files.Length];
        return FindAll(hash, key, slices) > 0;
    }

    /// <summary>Adds all events and retractions of a key.</summary>
    public void CopyTo(FeatureEvents events, ulong hash, ReadOnlySpan<byte> key)
    {
        ArgumentNullException.ThrowIfNull(events);
        for (var i = 0; i < _files.Length; i++)
        {
            if (!_ranges[i].IsComplete && _files[i].Find(hash, key) is > 0 and var position)
                events.AddBlock(_files[i].BlockAt(position));
        }
        GC.KeepAlive(this);
    }

    /// <summary>Prefetches for some reads from the files that the first of them is likely to visit.</summary>
    public void Prefetch(ReadOnlySpan<ulong> hashes, ReadOnlySpan<long> times)
    {
        var age = _reader.MaxAge ?? 0;
        var oldest = Math.Min(times[0], _newest) - age;
        for (var i = 0; i < _files.Length; i++)
        {
            if (_ranges[i].Oldest <= times[0] && _ranges[i].Newest >= oldest)
                _files[i].Prefetch(hashes, times, age);
        }
    }

    /// <summary>Reads a key's features; see <see cref="FeatureReader.Read"/>.</summary>
    /// <param name="timelines">Speeds up the many reads of a join.</param>
    public (FeatureStatus Status, long Time) Read<TSink>(
        ulong hash,
        ReadOnlySpan<byte> key,
        FeatureReadTime moment,
        ReadOnlySpan<int> requested,
        ref TSink sink,
        TimelineCursor? timelines = null
    )
        where TSink : IFeatureSink
    {
        (FeatureStatus, long) found;
        if (_files.Length > 1)
            found = ReadSegments(
                hash,
                key,
                _reader.IsStatic ? default : moment,
                requested,
                ref sink,
                timelines
            );
        else if (_files[0].Find(hash, key) is > 0 and var position)
        {
            var events = _files[0].BlockAt(position);
            found = _reader.Read(
                events,
                moment,
                requested,
                ref sink,
                timelines?.Find(key, events.Count)
            );
        }
        else
            found = ReadUnseen(requested, ref sink);

        // A file is unmapped once unreferenced, and a span does not keep it alive.
        GC.KeepAlive(this);
        return found;
    }

    private (FeatureStatus, long) ReadUnseen<TSink>(ReadOnlySpan<int> requested, ref TSink sink)
        where TSink : IFeatureSink
    {
        _reader.ReadUnseen(requested, ref sink);
        return (FeatureStatus.Unseen, 0);
    }

    private (FeatureStatus, long) ReadSegments<TSink>(
        ulong hash,
        ReadOnlySpan<byte> key,
        FeatureReadTime moment,
        ReadOnlySpan<int> requested,
        ref TSink sink,
        TimelineCursor? timelines
    )
        where TSink : IFeatureSink
    {
        Span<BlockSlice> slices = stackalloc BlockSlice[_files.Length];
        slices = slices[..FindNeeded(hash, key, moment, slices)];
        if (slices.IsEmpty)
            return ReadUnseen(requested, ref sink);

        var count = CountEvents(slices);
        if (
            timelines?.Find(key, count) is { } ofKey
            && FindMerged(hash, key, ofKey, count) is { } all
        )
            return _reader.Read(new FeatureBlock(all, _layout), moment, requested, ref sink, ofKey);
        if (slices is [var only])
            return _reader.Read(
                _files[only.File].BlockAt(only.Position),
                moment,
                requested,
                ref sink
            );

        var size = _merger.Measure(key, slices);
        var buffer = ArrayPool<byte>.Shared.Rent(size);
        try
        {
            var events = _merger.Merge(key, slices, buffer.AsSpan(0, size));
            return _reader.Read(events, moment, requested, ref sink);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <summary>Finds the events that a read may need, newest file first, and returns the number of slices.</summary>
    private int FindNeeded(
        ulong hash,
        ReadOnlySpan<byte> key,
        FeatureReadTime moment,
        Span<BlockSlice> slices
    )
    {
        var first = long.MinValue;
        var found = 0;
        for (var i = _files.Length - 1; i >= 0; i--)
        {
            var (oldest, newest, isComplete) = _ranges[i];
            if (oldest > moment.At || newest < first)
                continue;

            var position = _files[i].Find(hash, key);
            if (position == 0)
                continue;

            var block = _files[i].BlockAt(position);
            if (i == 0 && found == 0 && block.Count is > 0 and < TimelineCursor.MinEvents)
            {
                // Nothing is merged or counted, so the reader can search the block itself.
                slices[0] = new(i, position, 0, block.Count);
                return 1;
            }

            var end = newest <= moment.At ? block.Count : block.CountOccurredBy(moment.At);
            first = Math.Max(first, _reader.FindFirstNeeded(block, moment, end));
            if (end > 0)
                slices[found++] = new(i, position, 0, end);
            if (isComplete)
                break;
        }
        if (first == long.MinValue)
            return found;

        var kept = 0;
        foreach (var slice in slices[..found])
        {
            var start = _files[slice.File].BlockAt(slice.Position).CountOccurredBy(first - 1);
            if (start < slice.End)
                slices[kept++] = slice with { Start = start };
        }
        return kept;
    }

    /// <summary>Finds all events of a key, newest file first, and returns the number of slices.</summary>
    private int FindAll(ulong hash, ReadOnlySpan<byte> key, Span<BlockSlice> slices)
    {
        var found = 0;
        for (var i = _files.Length - 1; i >= 0; i--)
        {
            var position = _files[i].Find(hash, key);
            if (position == 0)
                continue;

            if (_files[i].BlockAt(position).Count is > 0 and var count)
                slices[found++] = new(i, position, 0, count);
            if (_ranges[i].IsComplete)
                break;
        }
        GC.KeepAlive(this);
        return found;
    }

    /// <summary>Returns all events of a key as one block, once its reads have cost more than merging them.</summary>
    private byte[]? FindMerged(
        ulong hash,
        ReadOnlySpan<byte> key,
        KeyTimelines timelines,
        long needed
    )
    {
        if (timelines.Merged is { } merged)
            return merged;

        Span<BlockSlice> slices = stackalloc BlockSlice[_files.Length];
        slices = slices[..FindAll(hash, key, slices)];
        if (!timelines.ShouldMerge(needed, CountEvents(slices)))
            return null;

        merged = new byte[_merger.Measure(key, slices)];
        _merger.Merge(key, slices, merged);
        timelines.SetMerged(merged);
        return merged;
    }

    private static long CountEvents(ReadOnlySpan<BlockSlice> slices)
    {
        var count = 0L;
        foreach (var slice in slices)
            count += slice.Count;
        return count;
    }
}
