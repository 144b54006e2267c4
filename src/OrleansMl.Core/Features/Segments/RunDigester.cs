using System.Buffers;
using System.IO.Hashing;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Features.Corrections;

namespace OrleansMl.Core.Features.Segments;

/// <summary>Computes the <see cref="RunDigest"/> of consecutive runs, however their rows are divided into batches. Not thread-safe.</summary>
public sealed class RunDigester(FeatureViewPlan plan)
{
    // A few late rows must not make a run affect all the times between them and the others.
    private const int MaxIntervals = 16;

    private readonly XxHash128[] _values = [.. plan.Columns.Select(_ => new XxHash128())];
    private readonly XxHash128[] _missing = [.. plan.Columns.Select(_ => new XxHash128())];
    private readonly ArrayBufferWriter<char> _texts = new();
    private readonly List<(long Start, long Time)> _events = [];
    private readonly int _time = plan.Columns.ToList().FindIndex(column => column == plan.Time);
    private readonly int _known = plan.Columns.ToList().FindIndex(column => column == plan.Known);
    private long _rows;

    /// <summary>Digests the runs of a shard.</summary>
    /// <param name="batches">The values of <see cref="FeatureViewPlan.Columns"/>.</param>
    public IReadOnlyList<RunDigest> Digest(DatasetShard shard, IEnumerable<DatasetBatch> batches)
    {
        ArgumentNullException.ThrowIfNull(shard);
        _events.EnsureCapacity((int)shard.Rows);
        List<RunDigest> digests = [];
        foreach (var (batch, run) in shard.CutAtRuns(batches))
        {
            if (run > digests.Count)
                digests.Add(EndRun());
            for (var i = 0; i < batch.Columns.Count; i++)
                AddColumn(i, batch.Columns[i], batch.Rows);
            if (_time >= 0)
                AddTimes(batch);
            _rows += batch.Rows;
        }
        return [.. digests, EndRun()];
    }

    private void AddColumn(int index, ColumnBatch column, int rows)
    {
        _values[index].Append(MemoryMarshal.AsBytes(column.Numbers.AsSpan()));
        _values[index].Append(MemoryMarshal.AsBytes(column.Integers.AsSpan()));
        _values[index].Append(MemoryMarshal.AsBytes(column.Booleans.AsSpan()));
        _values[index].Append(MemoryMarshal.AsBytes(column.Vectors.AsSpan()));
        AddTexts(column.Texts, _values[index]);

        // A column has no mask until an append brings its first missing value.
        for (var row = 0; row < rows && column.Missing is { } missing; row++)
        {
            if (missing[row])
                _missing[index].Append(MemoryMarshal.AsBytes([_rows + row]));
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void AddTexts(ReadOnlySpan<string?> texts, XxHash128 hash)
    {
        const int LengthChars = sizeof(int) / sizeof(char);
        _texts.ResetWrittenCount();
        foreach (var text in texts)
        {
            var size = LengthChars + (text?.Length ?? 0);
            var target = _texts.GetSpan(size);
            MemoryMarshal.Write(MemoryMarshal.AsBytes(target), text?.Length ?? -1);
            text?.CopyTo(target[LengthChars..]);
            _texts.Advance(size);
        }
        hash.Append(MemoryMarshal.AsBytes(_texts.WrittenSpan));
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void AddTimes(DatasetBatch batch)
    {
        var times = EventTimes.ToDates(plan.Time!, batch.Columns[_time]);
        var knowns = _known < 0 ? times : batch.Columns[_known];
        for (var row = 0; row < batch.Rows; row++)
        {
            if (times.Missing?[row] == true)
                continue;

            var time = times.Integers![row];
            var known = knowns.Missing?[row] == true ? time : knowns.Integers![row];
            _events.Add((MayMoveEvents ? known : Math.Max(known, time + plan.Reader.MinAge), time));
        }
    }

    // With a declared identity, a row replaces an event of any time as soon as it is available.
    private bool MayMoveEvents => plan.Identity.Rule is CorrectionRule.Declared;

    private RunDigest EndRun()
    {
        var hash = new XxHash128();
        foreach (var column in _values.Concat(_missing))
            hash.Append(column.GetHashAndReset());

        var digest = new RunDigest(
            hash.GetCurrentHashAsUInt128(),
            _time < 0 ? [TimeInterval.Always] : ListIntervals()
        );
        _events.Clear();
        _rows = 0;
        return digest;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private List<TimeInterval> ListIntervals()
    {
        if (_events.Count == 0)
            return [];

        var first = long.MaxValue;
        var last = long.MinValue;
        foreach (var (start, _) in _events)
        {
            first = Math.Min(first, start);
            last = Math.Max(last, start);
        }
        if (MayMoveEvents || plan.Reader.MaxAge is not { } maxAge)
            return [new(first, long.MaxValue)];

        var width = ((last - first) / MaxIntervals) + 1;
        Span<(long First, long Last)> cells = stackalloc (long, long)[MaxIntervals];
        cells.Fill((long.MaxValue, long.MinValue));
        foreach (var (start, time) in _events)
        {
            ref var cell = ref cells[(int)((start - first) / width)];
            cell = (Math.Min(cell.First, start), Math.Max(cell.Last, time + maxAge));
        }

        List<TimeInterval> intervals = [];
        foreach (var cell in cells)
        {
            if (cell.First > cell.Last)
                continue;
            if (intervals is [.., var previous] && cell.First <= previous.Last)
                intervals[^1] = previous with { Last = Math.Max(previous.Last, cell.Last) };
            else
                intervals.Add(new(cell.First, cell.Last));
        }
        return intervals;
    }
}
