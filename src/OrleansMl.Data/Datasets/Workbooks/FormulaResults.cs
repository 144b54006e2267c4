namespace OrleansMl.Data.Datasets.Workbooks;

/// <summary>
/// Tracks the stored results of a sheet's formulas. Libraries such as XlsxWriter cannot compute formulas: they store 0 unless the
/// caller supplies a result, and mark the workbook for recalculation.
/// </summary>
internal sealed class FormulaResults
{
    /// <summary>By column: the first formula's row, or null once a formula has a result other than a placeholder.</summary>
    private readonly SortedDictionary<int, int?> _firstRows = [];

    public bool HasFormulas => _firstRows.Count > 0;

    /// <summary>The first formula of the first column whose results are all 0 or empty.</summary>
    public (int Column, int Row)? Placeholder =>
        _firstRows.FirstOrDefault(column => column.Value is not null) is (var index, { } row)
            ? (index, row)
            : null;

    public void Add(int column, int row, string result)
    {
        if (result is "0" or "")
            _firstRows.TryAdd(column, row);
        else
            _firstRows[column] = null;
    }
}
