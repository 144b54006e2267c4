using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Validation;

/// <summary>Finds pairs of date columns that are always in order, such as order date and shipping date.</summary>
public sealed class DateOrders
{
    private const int MaxColumns = 20;
    private const int MinRows = 100;
    private readonly List<(int Place, string Name)> _dates;
    private readonly long[,] _rows;
    private readonly bool[,] _isBroken;
    private readonly bool[,] _isLess;

    public DateOrders(IReadOnlyList<DatasetColumn> schema)
    {
        _dates =
        [
            .. schema
                .Select((column, place) => (column, place))
                .Where(pair => pair.column.Kind is ColumnKind.Date)
                .Take(MaxColumns)
                .Select(pair => (pair.place, pair.column.Name)),
        ];
        _rows = new long[_dates.Count, _dates.Count];
        _isBroken = new bool[_dates.Count, _dates.Count];
        _isLess = new bool[_dates.Count, _dates.Count];
    }

    /// <summary>Adds a batch that contains all schema columns.</summary>
    public void Add(DatasetBatch batch)
    {
        ArgumentNullException.ThrowIfNull(batch);
        for (var i = 0; i < _dates.Count; i++)
        {
            for (var j = 0; j < _dates.Count; j++)
            {
                var first = batch.Columns[_dates[i].Place];
                var second = batch.Columns[_dates[j].Place];
                for (var row = 0; i != j && row < batch.Rows; row++)
                {
                    if (first.Missing?[row] == true || second.Missing?[row] == true)
                        continue;
                    _rows[i, j]++;
                    _isBroken[i, j] |= first.Integers![row] > second.Integers![row];
                    _isLess[i, j] |= first.Integers![row] < second.Integers![row];
                }
            }
        }
    }

    /// <summary>Returns the orderings that held in every row, as SQL conditions.</summary>
    public IReadOnlyList<string> ToConditions() =>
        [
            .. from i in Enumerable.Range(0, _dates.Count)
            from j in Enumerable.Range(0, _dates.Count)
            where i != j && _rows[i, j] >= MinRows && !_isBroken[i, j] && _isLess[i, j]
            select $"{Quote(_dates[i].Name)} <= {Quote(_dates[j].Name)}",
        ];

    private static string Quote(string name) =>
        name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_') && !char.IsAsciiDigit(name[0])
            ? name
            : $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
}
