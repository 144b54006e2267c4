using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Queries;
using static System.FormattableString;

namespace OrleansMl.Connectors.Sql;

/// <summary>Converts the new rows of a query to batches.</summary>
internal sealed class QueryContent(SqlQuery query, SourceRequest source)
    : ISourceContent,
        IQueryRows
{
    private readonly CursorFilter? _cursor = source.Source.Cursor is null
        ? null
        : new(query, source);
    private readonly HashSet<string> _widened = [];
    private ColumnConverter[] _converters = [];

    public IQueryRows Rows => this;

    public bool NeedsAnotherPass { get; private set; }

    public IReadOnlyList<string> Notes =>
        [.. _converters.SelectMany(column => column.Notes()), .. _cursor?.Notes() ?? []];

    public IReadOnlyList<string>? ReplacementKey => _cursor?.ReplacementKey;

    public SourcePosition? GetPosition() => _cursor?.GetPosition();

    public IReadOnlyList<DatasetColumn> Plan(DatasetImportRequest request)
    {
        foreach (var name in request.ColumnKinds.Keys)
            query.OrdinalOf(name, "column");

        _converters =
        [
            .. query.Columns.Select(column => new ColumnConverter(
                column,
                request,
                _widened.Contains(column.Name)
            )),
        ];
        return [.. query.Columns.Zip(_converters, (column, converter) => new DatasetColumn
                {
                    Name = column.Name,
                    Kind = converter.Kind,
                    Nullable = true,
                })];
    }

    public IEnumerable<int> Read(QueryBuffer buffer, CancellationToken cancellationToken)
    {
        NeedsAnotherPass = false;
        var rows = 0;
        var bytes = 0L;
        foreach (
            var row in _cursor?.ReadNewRows(cancellationToken)
                ?? query.Read(condition: null, cancellationToken)
        )
        {
            bytes += Store(row, buffer, rows++);
            if (rows < buffer.MaxRows && bytes < buffer.MaxBytes)
                continue;

            // After the first value that does not fit, the pass only looks for other such columns.
            if (!NeedsAnotherPass)
                yield return rows;
            rows = 0;
            bytes = 0;
        }

        if (rows > 0 && !NeedsAnotherPass)
            yield return rows;
    }

    public ValueTask DisposeAsync() => query.DisposeAsync();

    private long Store(SqlValue[] row, QueryBuffer buffer, int index)
    {
        var characters = 0L;
        for (var i = 0; i < row.Length; i++)
        {
            var length = row[i].Text?.Length ?? 0;
            if (length > buffer.MaxTextLength)
                throw new InvalidInputException(
                    Invariant(
                        $"Column '{query.Columns[i].Name}': expected at most {buffer.MaxTextLength} characters (Data:MaxTextLength), got {length}. Shorten the values in the query, or leave the column out."
                    )
                );
            characters += length;

            if (_converters[i].TryStore(row[i], buffer.Columns[i], index))
                continue;

            _converters[i].RequireWidenable(row[i]);
            _widened.Add(query.Columns[i].Name);
            NeedsAnotherPass = true;
        }
        return characters * sizeof(char);
    }
}
