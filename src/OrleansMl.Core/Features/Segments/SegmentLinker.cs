using System.Buffers;
using OrleansMl.Core.Features.Corrections;

namespace OrleansMl.Core.Features.Segments;

/// <summary>
/// Compares a segment with the earlier ones. Segments are written independently, so a key with revisions of one event in several of them
/// is written again, with all its events, to a file that <see cref="FeatureFileMetadata.IsComplete"/>. Not thread-safe.
/// </summary>
/// <param name="segments">The earlier segments, and then the segment itself.</param>
public sealed class SegmentLinker(IReadOnlyList<IFeatureFile> segments, FeatureViewPlan plan)
{
    private readonly FeatureLayout _layout = plan.Layout;
    private readonly List<(IFeatureFile File, long Position)> _blocks = [];
    private readonly ArrayBufferWriter<byte> _discarded = new();

    /// <param name="complete">Receives the events of the keys that must be written again.</param>
    public SegmentOverlap Link(SourceRowConverter.EventCallback complete, CancellationToken stop)
    {
        var own = segments[^1];
        var keys = 0L;
        var corrected = 0L;
        var sameTime = 0L;
        var hasCorrections = false;
        foreach (var (hash, position) in own.ListKeys())
        {
            stop.ThrowIfCancellationRequested();
            var block = own.BlockAt(position);
            if (FindEarlier(hash, block.Key) && block.Count > 0)
                keys++;
            if (_blocks.Count == 0 || _layout.Corrections is CorrectionRule.None)
                continue;

            var (sharesId, sharesTime) = Compare(block);
            if (!sharesId && !(sharesTime && _layout.Corrections is CorrectionRule.Inferred))
                continue;

            _blocks.Add((own, position));
            var all = Resolve(..);
            var earlier = Resolve(..^1);
            var latest = Resolve(^1..);
            corrected += all.Corrected - earlier.Corrected - latest.Corrected;
            sameTime += all.SameTime - earlier.SameTime - latest.SameTime;
            if (!sharesId)
                continue;

            hasCorrections = true;
            foreach (var (file, at) in _blocks)
                file.BlockAt(at).CopyTo(_layout, complete);
        }
        GC.KeepAlive(segments);
        return new(keys, corrected, sameTime, hasCorrections);
    }

    private static (long Time, UInt128 Id) RevisionAt(in FeatureBlock block, int index)
    {
        if (index < block.Count)
            return (block.TimeOf(index), block.IdOf(index));

        var (time, _, id) = block.RetractionAt(index - block.Count);
        return (time, id);
    }

    /// <summary>Collects a key's blocks of the earlier segments, and returns whether any has events.</summary>
    private bool FindEarlier(ulong hash, ReadOnlySpan<byte> key)
    {
        _blocks.Clear();
        var hasEvents = false;
        for (var i = 0; i < segments.Count - 1; i++)
        {
            var position = segments[i].Find(hash, key);
            if (position == 0)
                continue;

            _blocks.Add((segments[i], position));
            hasEvents |= segments[i].BlockAt(position).Count > 0;
        }
        return hasEvents;
    }

    private (bool SharesId, bool SharesTime) Compare(in FeatureBlock block)
    {
        HashSet<long> times = [];
        HashSet<UInt128> ids = [];
        for (var i = 0; i < block.Count + block.RetractionCount; i++)
        {
            var (time, id) = RevisionAt(block, i);
            times.Add(time);
            ids.Add(id);
        }

        var sharesTime = false;
        foreach (var (file, position) in _blocks)
        {
            var earlier = file.BlockAt(position);
            for (var i = earlier.Count + earlier.RetractionCount - 1; i >= 0; i--)
            {
                var (time, id) = RevisionAt(earlier, i);
                sharesTime |= times.Contains(time);
                if (id != 0 && ids.Contains(id))
                    return (true, sharesTime);
            }
        }
        return (false, sharesTime);
    }

    private FeatureEvents Resolve(Range blocks)
    {
        var events = new FeatureEvents(_layout, plan.HasTopic);
        foreach (var (file, position) in _blocks[blocks])
            events.AddBlock(file.BlockAt(position));
        _discarded.ResetWrittenCount();
        events.Write(_discarded, static (_, _) => { });
        return events;
    }
}
