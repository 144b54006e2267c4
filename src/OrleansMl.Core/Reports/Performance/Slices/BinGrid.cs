namespace OrleansMl.Core.Reports.Performance.Slices;

/// <summary>Cumulative row counts and scores over the bins of two columns, so that any rectangle of bins is summed in constant time.</summary>
internal sealed class BinGrid
{
    private readonly int _width;
    private readonly int[] _counts;
    private readonly double[] _sums;

    /// <param name="first">One column.</param>
    /// <param name="second">The other column; null stands for a column with a single bin.</param>
    /// <param name="rows">The rows to count.</param>
    /// <param name="scores">The score of every row.</param>
    public BinGrid(BinnedColumn first, BinnedColumn? second, int[] rows, double[] scores)
    {
        _width = (second?.Count ?? 1) + 1;
        _counts = new int[(first.Count + 1) * _width];
        _sums = new double[_counts.Length];

        var down = first.Bins;
        var across = second?.Bins;
        foreach (var row in rows)
        {
            var cell = ((down[row] + 1) * _width) + (across is null ? 0 : across[row]) + 1;
            _counts[cell]++;
            _sums[cell] += scores[row];
        }

        for (var cell = _width; cell < _counts.Length; cell++)
        {
            if (cell % _width == 0)
                continue;
            _counts[cell] +=
                _counts[cell - 1] + _counts[cell - _width] - _counts[cell - _width - 1];
            _sums[cell] += _sums[cell - 1] + _sums[cell - _width] - _sums[cell - _width - 1];
        }
    }

    /// <summary>Returns the number of rows in both ranges and the sum of their scores.</summary>
    public (int Count, double Sum) Sum(BinRange first, BinRange second)
    {
        var top = first.From * _width;
        var bottom = first.To * _width;
        return (
            _counts[bottom + second.To]
                - _counts[bottom + second.From]
                - _counts[top + second.To]
                + _counts[top + second.From],
            _sums[bottom + second.To]
                - _sums[bottom + second.From]
                - _sums[top + second.To]
                + _sums[top + second.From]
        );
    }
}
