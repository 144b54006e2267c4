using OrleansMl.Contracts.Datasets.Shards;
using OrleansMl.Core.Datasets.Splitting;

namespace OrleansMl.Core.Datasets.Shards;

/// <summary>Measures the <see cref="TimeRange"/> of a shard, a batch at a time. Not thread-safe.</summary>
public sealed class ShardTimes(string column)
{
    private double _first = double.MaxValue;
    private double _last = double.MinValue;
    private long _missing;

    /// <summary>Adds the values of the time column.</summary>
    public void Add(ColumnBatch times, int rows)
    {
        for (var row = 0; row < rows; row++)
        {
            if (SplitKeys.TimeOf(times, row) is not { } time)
            {
                _missing++;
                continue;
            }
            _first = Math.Min(_first, time);
            _last = Math.Max(_last, time);
        }
    }

    /// <summary>Adds the rows of another shard.</summary>
    public void Add(TimeRange range, long rows)
    {
        _missing += range.Missing;
        if (range.Missing == rows)
            return;
        _first = Math.Min(_first, range.First);
        _last = Math.Max(_last, range.Last);
    }

    public TimeRange ToRange() =>
        _first <= _last
            ? new(column, _first, _last) { Missing = _missing }
            : new(column, 0, 0) { Missing = _missing };
}
