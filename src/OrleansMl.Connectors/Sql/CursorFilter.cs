using System.Globalization;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;

namespace OrleansMl.Connectors.Sql;

/// <summary>Selects the rows of a query that earlier syncs have not imported.</summary>
internal sealed class CursorFilter
{
    private const int DefaultLookback = 10_000;

    private readonly SqlQuery _query;
    private readonly SourceRequest _request;
    private readonly int _ordinal;
    private readonly int[] _identity;
    private readonly XxHash3 _hash = new();
    private SourcePosition? _position;
    private long _late;
    private long _changed;
    private long _absent;

    public CursorFilter(SqlQuery query, SourceRequest request)
    {
        _query = query;
        _request = request;
        _ordinal = query.OrdinalOf(request.Source.Cursor!, "cursor");
        _identity =
        [
            .. request.Source.Key?.Select(name => query.OrdinalOf(name, "key"))
                ?? Enumerable.Range(0, query.Columns.Count),
        ];

        if (Column.Type is not (SqlType.Integer or SqlType.BigInteger or SqlType.Timestamp))
            throw new InvalidInputException(
                $"cursor: expected an integer, date or timestamp column, but '{Column.Name}' has the type {Column.TypeName}."
            );
    }

    private SqlColumn Column => _query.Columns[_ordinal];

    private string QuotedName => _query.Dialect.Quote(Column.Name);

    public SourcePosition? GetPosition() => _position;

    public IEnumerable<SqlValue[]> ReadNewRows(CancellationToken cancellationToken)
    {
        var previous = CursorWindow.Deserialize(_request.Position);
        var below = previous.Floor is { } floor
            ? _query.Count(Compare("<", floor), cancellationToken)
            : 0;
        _late = below - previous.RowsBelow;

        var imported = previous.Marks.CountBy(mark => mark).ToDictionary();
        var changed =
            _request.Source.Key is null && imported.Count > 0
                ? CountChangedRows(previous, new(imported), cancellationToken)
                : [];
        _changed = changed.Values.Sum();
        Dictionary<long, int> unseenChanges = new(changed);

        var next = new CursorWindow(
            _request.Source.Lookback ?? DefaultLookback,
            previous.Floor,
            Math.Min(below, previous.RowsBelow)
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
            if (!TryTake(imported, mark) && !TryTake(unseenChanges, mark.Cursor))
                yield return row;
        }

        // A row can return, for example when a table is reloaded, and must not be imported again then.
        _absent = 0;
        foreach (
            var gone in imported.Where(each => each.Value > 0).GroupBy(each => each.Key.Cursor)
        )
        {
            var absent = gone.Sum(each => each.Value) - changed.GetValueOrDefault(gone.Key);
            if (absent <= 0)
                continue;

            // It is not known which of these marks belong to the changed rows, so all are kept.
            _absent += absent;
            foreach (var mark in gone.SelectMany(each => Enumerable.Repeat(each.Key, each.Value)))
                next.Add(mark, isInSource: false);
        }
        _position = new SourcePosition(
            next.Serialize(),
            $"{Column.Name} up to {Format(next.Highest)}"
        );
    }

    public IEnumerable<string> Notes()
    {
        if (_late > 0)
            yield return $"warning: {Plurals.Count(_late, "row is", "rows are")} missing from the dataset after arriving with a value of '{Column.Name}' older than the lookback; run a full sync (--full), and consider a larger --lookback";

        if (_changed > 0)
            yield return $"warning: {Plurals.Count(_changed, "imported row")} changed without a new value of '{Column.Name}'; the dataset keeps the earlier values until a full sync (--full); if new rows can replace others with the same cursor value, add --key";

        if (_absent > 0)
            yield return $"warning: {Plurals.Count(_absent, "imported row was", "imported rows were")} deleted or got a new value of '{Column.Name}'; the dataset keeps the earlier rows until a full sync (--full)";
    }

    private static bool TryTake<T>(Dictionary<T, int> counts, T key)
        where T : notnull
    {
        if (!counts.TryGetValue(key, out var count) || count == 0)
            return false;

        counts[key] = count - 1;
        return true;
    }

    /// <summary>Without a key, an updated row looks new. It is recognized because a row with the same cursor value has disappeared.</summary>
    private Dictionary<long, int> CountChangedRows(
        CursorWindow previous,
        Dictionary<RowMark, int> imported,
        CancellationToken cancellationToken
    )
    {
        var unknown = imported
            .Keys.Select(mark => mark.Cursor)
            .Distinct()
            .ToDictionary(cursor => cursor, _ => 0);

        // The range ends one step later, because SQL Server's timestamps are finer than the cursor.
        var range = Compare(">=", unknown.Keys.Min());
        if (
            previous.Highest
            < (Column.Type is SqlType.Timestamp ? DatasetDates.Latest : long.MaxValue)
        )
            range += $" AND {Compare("<=", previous.Highest + 1)}";

        foreach (var mark in _query.Read(range, cancellationToken).Select(MarkOf))
        {
            if (!TryTake(imported, mark) && unknown.TryGetValue(mark.Cursor, out var count))
                unknown[mark.Cursor] = count + 1;
        }

        Dictionary<long, int> changed = [];
        foreach (
            var gone in imported
                .Where(each => each.Value > 0)
                .GroupBy(each => each.Key.Cursor, each => each.Value)
        )
        {
            if (unknown[gone.Key] > gone.Sum())
                throw new InvalidInputException(
                    $"Among the rows with '{Column.Name}' = {Format(gone.Key)}, some are new and others were changed or deleted, and they cannot be distinguished. Run a full sync (--full) with --key set to the columns that identify a row."
                );

            if (unknown[gone.Key] > 0)
                changed[gone.Key] = unknown[gone.Key];
        }
        return changed;
    }

    private RowMark MarkOf(SqlValue[] row)
    {
        if (!row[_ordinal].HasValue || !row[_ordinal].TryGetInteger(out var cursor))
            throw new InvalidInputException(
                $"cursor: expected a value of '{Column.Name}' in every row, got NULL or a value out of range. Exclude such rows in the query, or choose another cursor."
            );

        _hash.Reset();
        foreach (var ordinal in _identity)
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
        return new RowMark(cursor, _hash.GetCurrentHashAsUInt64());
    }

    private string Compare(string comparison, long cursor) =>
        $"{QuotedName} {comparison} {_query.Literal(cursor, Column)}";

    private string Format(long cursor) =>
        Column.Type is SqlType.Timestamp
            ? DatasetDates.Format(cursor)
            : cursor.ToString(CultureInfo.InvariantCulture);
}
