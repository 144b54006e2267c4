using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Outcomes;
using OrleansMl.Updates.Values;

namespace OrleansMl.Retraining.Core.Changes;

/// <summary>The values of added columns that an application's table has for some keys. They complete the rows that were served without them.</summary>
public sealed class TableCells
{
    private readonly List<DatasetColumn> _columns;
    private readonly Dictionary<string, string?[]> _cells = [];

    /// <param name="columns">The key, followed by the added columns.</param>
    /// <param name="table">Rows with these columns.</param>
    /// <param name="keys">The keys that will be looked up.</param>
    public TableCells(
        IReadOnlyList<DatasetColumn> columns,
        IEnumerable<DatasetBatch> table,
        IEnumerable<string> keys
    )
    {
        _columns = [.. columns];
        var wanted = keys.Select(ValueText.ToKey).ToHashSet();
        foreach (var batch in table)
        {
            for (var row = 0; row < batch.Rows; row++)
            {
                if (
                    RowId.TextOf(columns[0], batch.Columns[0], row) is not { } text
                    || ValueText.ToKey(text) is var key && !wanted.Contains(key)
                )
                    continue;

                // If a key has several cases, only a value that they share is known.
                var cells = new string?[columns.Count];
                var other = _cells.GetValueOrDefault(key);
                for (var i = 1; i < cells.Length; i++)
                {
                    var cell = RowId.TextOf(columns[i], batch.Columns[i], row);
                    cells[i] = other is null || other[i] == cell ? cell : null;
                }
                _cells[key] = cells;
            }
        }
    }

    public static TableCells None { get; } = new([], [], []);

    public bool IsEmpty => _cells.Count == 0;

    /// <summary>Returns a cell; null if the table has none.</summary>
    public string? Find(string? key, string column) =>
        key is not null
        && _cells.TryGetValue(ValueText.ToKey(key), out var cells)
        && _columns.FindIndex(each => each.Name == column) is > 0 and var place
            ? cells[place]
            : null;

    /// <summary>Returns rows of a dataset with their missing cells filled in.</summary>
    public DatasetBatch Complete(DatasetBatch batch, IReadOnlyList<DatasetColumn> schema)
    {
        var place = OutcomeColumns.IndexOf(schema, _columns[0].Name);
        var keys = batch.Columns[place];
        return _columns
            .Skip(1)
            .Aggregate(batch, (rows, column) =>
                OutcomeBatches.Replace(rows, schema, column.Name, (row, cell) =>
                    cell ?? Find(RowId.TextOf(schema[place], keys, row), column.Name)
                )
            );
    }
}
