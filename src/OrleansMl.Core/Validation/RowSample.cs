using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Profiles;

namespace OrleansMl.Core.Validation;

/// <summary>Samples contiguous runs from across a table, so that rows keep their neighbors. A value is a number, a category's bin, or NaN if missing.</summary>
internal sealed class RowSample
{
    private const int MaxRows = 5_000;
    private const int MaxValues = 2_000_000;
    private const int Run = 50;
    private const int MaxShown = 5;
    private readonly IReadOnlyList<CheckedColumn> _columns;
    private readonly List<double>[] _values;
    private readonly List<string?> _places = [];
    private readonly double _share;
    private readonly int _maxRows;
    private long _seen;
    private bool _takes;

    /// <param name="rows">The expected row count.</param>
    public RowSample(IReadOnlyList<CheckedColumn> columns, long rows)
    {
        _columns = columns;
        _values = [.. columns.Select(_ => new List<double>())];
        _maxRows = Math.Clamp(MaxValues / Math.Max(1, columns.Count), Run, MaxRows);
        _share = (double)_maxRows / Math.Max(1, rows);
    }

    public int Rows => _places.Count;

    public IReadOnlyList<double> this[int column] => _values[column];

    /// <summary>Offers a row to the sample. Call for every row.</summary>
    public void Offer(DatasetBatch batch, int row, ReadOnlySpan<double> values)
    {
        if (_seen % Run == 0)
            _takes = Rows <= _seen * _share && Rows < _maxRows;
        _seen++;
        if (!_takes)
            return;
        _places.Add(RowExamples.PlaceOf(batch, row));
        for (var i = 0; i < values.Length; i++)
            _values[i].Add(values[i]);
    }

    /// <summary>A column's values in row order, without the missing ones.</summary>
    public double[] Present(int column) =>
        [.. _values[column].Where(value => !double.IsNaN(value))];

    /// <summary>A column's values in ascending order, without the missing ones.</summary>
    public double[] Sorted(int column) => [.. Present(column).Order()];

    /// <inheritdoc cref="TimeOrder.IsAutocorrelated"/>
    public bool IsAutocorrelated(int column) =>
        TimeOrder.IsAutocorrelated(Present(column), Sorted(column));

    /// <summary>Formats the first few of the given rows with their location and a column's value.</summary>
    public IReadOnlyList<string> Show(int column, IEnumerable<int> rows) =>
        [
            .. rows.Take(MaxShown)
                .Select(row =>
                    RowExamples.Show(_places[row], _columns[column].Show(_values[column][row]))
                )
                .OfType<string>(),
        ];
}
