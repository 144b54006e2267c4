using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Expressions;

namespace OrleansMl.Core.Browsing;

/// <summary>Tests rows against a <see cref="RowFilter"/>, and names the columns that this needs. Not thread-safe.</summary>
internal sealed class RowCondition : IDisposable
{
    private static readonly ColumnBatch Unread = new();

    private readonly RowFilter _filter;
    private readonly IRowProgram? _program;
    private readonly int[] _inputs;

    /// <exception cref="Contracts.InvalidInputException">The SQL condition is invalid.</exception>
    public RowCondition(RowFilter filter, IReadOnlyList<DatasetColumn> schema, IRowExpressions sql)
    {
        _filter = filter;
        var scalars = schema.Where(column => column.Shape.Count == 0).ToList();
        var needed = scalars.FindAll(column => MayBeNamed(column) || IsSearched(column));
        Columns = needed;
        _inputs = [.. scalars.Select(column => MayBeNamed(column) ? needed.IndexOf(column) : -1)];

        // The program knows all columns, so that an error can suggest the nearest name.
        if (filter.Where is { } where)
            _program = sql.Prepare(scalars, [new RowExpression(where, where, ColumnKind.Boolean)]);
    }

    /// <summary>The columns that a batch must have, in this order.</summary>
    public IReadOnlyList<DatasetColumn> Columns { get; }

    /// <summary>Returns the positions of the matching rows within a range of a batch.</summary>
    /// <exception cref="Contracts.InvalidInputException">The SQL condition fails for a row.</exception>
    public IEnumerable<int> Match(DatasetBatch batch, int from, int count)
    {
        var range = from..(from + count);
        var result = _program?.Run(
            [.. _inputs.Select(input => input < 0 ? Unread : Slice(batch.Columns[input], range))],
            count
        )[0];
        return Enumerable
            .Range(from, count)
            .Where(row =>
                (_filter.Split is null || batch.Splits[row] == _filter.Split)
                && (
                    result is null || (result.Booleans![row - from] && !result.Missing![row - from])
                )
                && ContainsText(batch, row)
            );
    }

    public void Dispose() => _program?.Dispose();

    // An expression can only read a column whose name occurs in its text. Quotes are doubled inside a quoted name.
    private bool MayBeNamed(DatasetColumn column) =>
        _filter.Where is { } where
        && column
            .Name.Split('"', '`', '\'', ']')
            .All(piece => where.Contains(piece, StringComparison.OrdinalIgnoreCase));

    private bool IsSearched(DatasetColumn column) =>
        _filter.Text is not null && column.Kind is ColumnKind.Text;

    private bool ContainsText(DatasetBatch batch, int row)
    {
        if (_filter.Text is not { } text)
            return true;

        for (var i = 0; i < batch.Columns.Count; i++)
        {
            if (
                batch.Columns[i].Texts?[row]?.Contains(text, StringComparison.OrdinalIgnoreCase)
                is true
            )
                return true;
        }
        return false;
    }

    private static ColumnBatch Slice(ColumnBatch values, Range rows) =>
        new()
        {
            Numbers = values.Numbers?[rows],
            Integers = values.Integers?[rows],
            Booleans = values.Booleans?[rows],
            Texts = values.Texts?[rows],
            Missing = values.Missing?[rows],
        };
}
