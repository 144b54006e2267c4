using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Reports.Performance.Slices;

namespace OrleansMl.Core.Reports.Tasks;

/// <summary>Describes items by their rows' columns. A slice never divides a query, whose metric depends on all its rows.</summary>
/// <param name="items">The positions of each item's rows.</param>
internal sealed class ItemColumns(ReportRows rows, int[][] items)
{
    private readonly int[] _firstRows = Array.ConvertAll(items, item => item[0]);

    /// <summary>Bins the columns that are constant within most items, the means of other numbers, and the lengths of free text.</summary>
    public IEnumerable<BinnedColumn> ForSlices(IReadOnlyList<string> except)
    {
        yield return Derive("count(*)", ColumnKind.Integer, item => item.Length);

        foreach (
            var (column, values) in rows
                .Schema.Zip(rows.Columns)
                .DistinctBy(pair => pair.First.Name)
        )
        {
            if (!IsScalar(column) || except.Contains(column.Name))
                continue;

            var name = BinnedColumn.Quote(column.Name);
            var shared = BinShared(column, values, BinnedColumn.ForSlices);
            if (shared is not null)
                yield return shared;
            else if (column.Kind is ColumnKind.Number or ColumnKind.Integer)
                yield return Derive($"avg({name})", ColumnKind.Number, item =>
                    item.Average(row => ComparedOutput.NumberOf(values, row))
                );

            if (
                shared is not null
                && values.Texts is { } texts
                && texts.Distinct().Count() > items.Length / 2
            )
                yield return Derive($"length({name})", ColumnKind.Integer, item =>
                    texts[item[0]]?.EnumerateRunes().Count()
                );
        }
    }

    /// <summary>Returns null unless the column has one value in most items.</summary>
    public BinnedColumn? ForGroups(string name) =>
        rows.IndexOf(name) is >= 0 and var index && IsScalar(rows.Schema[index])
            ? BinShared(rows.Schema[index], rows.Columns[index], BinnedColumn.ForGroups)
            : null;

    private static bool IsScalar(DatasetColumn column) =>
        column is { Shape.Count: 0, Kind: not (ColumnKind.ImageFile or ColumnKind.Tensor) };

    /// <summary>Bins each item by its rows' common value; null if most items have none. The others belong to no slice.</summary>
    private BinnedColumn? BinShared(
        DatasetColumn column,
        ColumnBatch values,
        Func<DatasetColumn, ColumnBatch, int, BinnedColumn?> bin
    )
    {
        var mixed = Enumerable.Range(0, items.Length).Where(item => IsMixed(items[item])).ToList();
        if (mixed.Count > items.Length / 2)
            return null;

        var bins = bin(column, ColumnRows.Take(values, column, _firstRows), items.Length)!;
        foreach (var item in mixed)
            bins.Bins[item] = (byte)bins.RareBin;
        return bins;

        bool IsMixed(int[] item) =>
            item.Skip(1)
                .Any(row => SplitKeys.GroupOf(values, row) != SplitKeys.GroupOf(values, item[0]));
    }

    private BinnedColumn Derive(string expression, ColumnKind kind, Func<int[], double?> valueOf) =>
        BinnedColumn.OfExpression(
            expression,
            kind,
            Array.ConvertAll(items, item => valueOf(item) ?? double.NaN)
        );
}
