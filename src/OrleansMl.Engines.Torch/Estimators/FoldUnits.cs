using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>Disjoint sets of rows that must share a fold: groups, and duplicates.</summary>
internal sealed class FoldUnits(int rows)
{
    private readonly int[] _parents = [.. Enumerable.Range(0, rows)];

    /// <summary>Returns the row that represents a row's set.</summary>
    public int Of(int row)
    {
        while (_parents[row] != row)
        {
            _parents[row] = _parents[_parents[row]];
            row = _parents[row];
        }
        return row;
    }

    /// <summary>Joins the rows of each group. Missing values join nothing.</summary>
    public void JoinGroups(RowStore<double> groups)
    {
        var firstRows = new Dictionary<double, int>();
        for (var row = 0; row < rows; row++)
        {
            var group = groups[row][0];
            if (!double.IsNegativeInfinity(group) && !firstRows.TryAdd(group, row))
                Join(row, firstRows[group]);
        }
    }

    /// <summary>Joins each row with its duplicates.</summary>
    public void JoinDuplicates(int[] originals)
    {
        for (var row = 0; row < rows; row++)
            Join(row, originals[row]);
    }

    private void Join(int row, int other) => _parents[Of(row)] = Of(other);
}
