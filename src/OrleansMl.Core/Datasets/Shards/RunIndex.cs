using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Shards;

namespace OrleansMl.Core.Datasets.Shards;

/// <summary>Finds the run of a row, in constant time if rows are looked up in order. Thread-safe.</summary>
public sealed class RunIndex
{
    private readonly RowRun[] _runs;
    private readonly long[] _starts;
    private int _recent;

    public RunIndex(IEnumerable<DatasetShard> shards)
    {
        _runs = [.. shards.GetRuns()];
        _starts = new long[_runs.Length + 1];
        for (var i = 0; i < _runs.Length; i++)
            _starts[i + 1] = _starts[i] + _runs[i].Rows;
        _starts[^1] = long.MaxValue;
    }

    /// <summary>Returns the run of the row at a position among the rows of all shards.</summary>
    public RowRun At(long position)
    {
        var run = _recent;
        if (position >= _starts[run] && position < _starts[run + 1])
            return _runs[run];

        var found = Array.BinarySearch(_starts, position);
        run = found < 0 ? ~found - 1 : found;
        _recent = run;
        return _runs[run];
    }
}
