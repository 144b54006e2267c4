using System.Globalization;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;

namespace OrleansMl.Connectors.Sql;

/// <summary>Selects the rows of a query that earlier syncs have not imported, or not in their current state.</summary>
internal sealed class CursorFilter
{
    private const int DefaultLookback = 10_000;

    private readonly SqlQuery _query;
    private readonly SourceRequest _request;
    private readonly int _ordinal;
    private readonly IReadOnlyList<string>? _key;
    private readonly int[] _keyOrdinals;
    private readonly int[] _allOrdinals;
    private readonly XxHash3 _hash = new();
    private readonly Dictionary<string, bool> _isUnique = [];
    private SourcePosition? _position;
    private long _absent;

    public CursorFilter(SqlQuery query, SourceRequest request)
    {
        _query = query;
        _request = request;
        _ordinal = query.OrdinalOf(request.Source.Cursor!, "cursor");
        _key = request.Source.Key;
        _keyOrdinals = [.. _key?.Select(name => query.OrdinalOf(name, "key")) ?? [0]];
        _allOrdinals = [.. Enumerable.Range(0, query.Columns.Count)];

        if (Column.Type is not (SqlType.Integer or SqlType.BigInteger or SqlType.Timestamp))
            throw new InvalidInputException(
                $"cursor: expected an integer, date or timestamp column, but '{Column.Name}' has the type {Column.TypeName}."
            );
    }

    /// <inheritdoc cref="ISourceContent.ReplacementKey"/>
    public IReadOnlyList<string>? ReplacementKey { get; private set; }

    private SqlColumn Column => _query.Columns[_ordinal];

    private string QuotedName => _query.Dialect.Quote(Column.Name);

    public SourcePosition? GetPosition() => _position;

    /// <exception cref="InvalidInputException">Appending these rows would leave the dataset incomplete or outdated.</exception>
    public IEnumerable<SqlValue[]> ReadNewRows(CancellationToken cancellationToken)
    {
        var hasKey = _key is not null;
        var previous = CursorWindow.Deserialize(_request.Position, hasKey);
        var below = previous.Floor is { } floor
            ? _query.Count(Compare("<", floor), cancellationToken)
            : 0;
        if (below > previous.RowsBelow)
            throw new InvalidInputException(
                $"{Plurals.Count(below - previous.RowsBelow, "row has", "rows have")} arrived with a value of '{Column.Name}' older than the lookback. Run a full sync (--full), with a larger --lookback if rows can be that late."
            );

        var rows = new WindowComparison(previous, hasKey);
        var next = new CursorWindow(
            _request.Source.Lookback ?? DefaultLookback,
            previous.Floor,
            below,
            hasKey
        );
        var condition = previous.Floor is { } from
            ? $"{Compare(">=", from)} OR {QuotedName} IS NULL"
            : null;
        foreach (var row in _query.Read(condition, cancellationToken))
        {
            var mark = MarkOf(row);
            if (mark.Cursor < previous.Floor)
                continue;

            next.Add(mark);
            if (rows.Add(mark))
                yield return row;
        }

        // An updated row leaves its place, and a row that was deleted earlier is still in the dataset.
        var hasLostRows =
            rows.Vanished.Any()
            || below < previous.RowsBelow
            || below + rows.UnchangedRows < _request.Parent?.Rows;
        var replacesByKey =
            _key is not null
            && !_request.Position.IsEmpty
            && hasLostRows
            && rows.OtherRows > 0
            && IsUnique(_key, cancellationToken);
        if (rows.UnchangedRows == 0 && MayBeRefilled(rows, below, replacesByKey))
            throw new InvalidInputException(
                "All of the newest imported rows have changed or are gone, so the table may have been emptied and filled again. Run a full sync (--full). If a column changes at every run, leave it out of the query."
            );
        if (!hasKey)
            RequireNoMovedRows(rows, cancellationToken);
        ReplacementKey = replacesByKey ? _key : FindKeyOfChangedRows(rows, cancellationToken);

        // A row can return, for example when a table is reloaded, and must not be imported again then.
        var absent = rows
            .Vanished.Where(mark => !rows.IsChanged(mark) && !(replacesByKey && rows.IsMoved(mark)))
            .ToList();
        absent.ForEach(mark => next.Add(mark, isInSource: false));
        _absent = absent.Count;
        _position = new SourcePosition(
            next.Serialize(),
            $"{Column.Name} up to {Format(next.Highest)}"
        );
    }

    public IEnumerable<string> Notes()
    {
        if (_absent > 0)
            yield return $"warning: {Plurals.Count(_absent, "imported row is", "imported rows are")} no longer in the query's result; the dataset keeps them until a full sync (--full)";
    }

    // Replacing only some of a smaller table's rows would mix two generations of IDs.
    private static bool MayBeRefilled(WindowComparison rows, long below, bool replacesByKey)
    {
        return below > 0
            ? !rows.Vanished.Any(rows.IsMoved)
            : rows.Vanished.Any(IsReplaced) && !rows.Vanished.All(IsReplaced);

        bool IsReplaced(RowMark mark) =>
            rows.IsChanged(mark) || (replacesByKey && rows.IsMoved(mark));
    }

    // A table whose rows are all gone is a staging table, whose next batch may well repeat the first column.
    private void RequireNoMovedRows(WindowComparison rows, CancellationToken cancellationToken)
    {
        var first = _query.Columns[0].Name;
        if (
            rows.UnchangedRows > 0
            && rows.Vanished.Any(rows.IsMoved)
            && IsUnique([first], cancellationToken)
        )
            throw new InvalidInputException(
                $"An imported row is gone, and its '{first}' has returned with a new value of '{Column.Name}'. Run a full sync (--full) with --key {first}, so that such updates replace their rows. To keep every state, also add --key {Column.Name}."
            );
    }

    /// <summary>Returns the columns that identify the rows that changed without a new cursor value; null if none did.</summary>
    private List<string>? FindKeyOfChangedRows(
        WindowComparison rows,
        CancellationToken cancellationToken
    )
    {
        if (rows.Vanished.Where(rows.IsChanged).Take(1).ToList() is not [var changed])
            return null;

        List<string> columns = [.. (_key ?? []).Union([Column.Name])];
        return IsUnique(columns, cancellationToken)
            ? columns
            : throw new InvalidInputException(
                $"A row with '{Column.Name}' = {Format(changed.Cursor)} was changed or replaced, and cannot be distinguished from others. Run a full sync (--full) with --key set to the columns that identify a row."
            );
    }

    // Each pass of an import would otherwise group the whole result again.
    private bool IsUnique(IEnumerable<string> columns, CancellationToken cancellationToken)
    {
        var list = string.Join(", ", columns.Select(_query.Dialect.Quote));
        if (!_isUnique.TryGetValue(list, out var isUnique))
            _isUnique[list] = isUnique = _query.CountRepeated(list, cancellationToken) == 0;
        return isUnique;
    }

    private RowMark MarkOf(SqlValue[] row)
    {
        if (!row[_ordinal].HasValue || !row[_ordinal].TryGetInteger(out var cursor))
            throw new InvalidInputException(
                $"cursor: expected a value of '{Column.Name}' in every row, got NULL or a value out of range. Exclude such rows in the query, or choose another cursor."
            );

        return new RowMark(cursor, Hash(row, _keyOrdinals), Hash(row, _allOrdinals));
    }

    private ulong Hash(SqlValue[] row, int[] ordinals)
    {
        _hash.Reset();
        foreach (var ordinal in ordinals)
        {
            var value = row[ordinal];
            _hash.Append(
                MemoryMarshal.AsBytes<long>([
                    value.HasValue ? 1 : 0,
                    value.Text?.Length ?? value.Integer,
                ])
            );
            _hash.Append(MemoryMarshal.AsBytes(value.Text.AsSpan()));
        }
        return _hash.GetCurrentHashAsUInt64();
    }

    private string Compare(string comparison, long cursor) =>
        $"{QuotedName} {comparison} {_query.Literal(cursor, Column)}";

    private string Format(long cursor) =>
        Column.Type is SqlType.Timestamp
            ? DatasetDates.Format(cursor)
            : cursor.ToString(CultureInfo.InvariantCulture);
}
