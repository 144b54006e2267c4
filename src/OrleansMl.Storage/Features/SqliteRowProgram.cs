using Microsoft.Data.Sqlite;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Core.Features;
using OrleansMl.Storage.Features.Syntax;
using OrleansMl.Storage.Features.Translation;
using SQLitePCL;
using static System.FormattableString;

namespace OrleansMl.Storage.Features;

/// <summary>
/// Computes expressions with one query per row on an in-memory database. It calls SQLite directly, because the ADO.NET layer costs
/// ten times as much per row.
/// </summary>
internal sealed class SqliteRowProgram : IRowProgram
{
    // printf() or zeroblob() could otherwise build a gigabyte per row.
    private const int MaxValueBytes = 16 << 20;

    // SQLite keeps every operation's result until the row ends, so the operations share this many bytes.
    private const int SharedValueBytes = 128 << 20;
    private const int MinValueBytes = 64 << 10;

    // Whatever its share, a value may be a few times as long as the row's own text.
    private const int ValueBytesPerCharacter = 8;

    private readonly SqliteConnection _database = new("Data Source=:memory:");
    private readonly sqlite3_stmt _statement;
    private readonly (int Index, DatasetColumn Column)[] _inputs;
    private readonly RowExpression[] _expressions;
    private readonly int _valueBytes;
    private long _rowCharacters;
    private RowExpression? _failed;

    /// <exception cref="SqlExpressionException">SQLite rejects an expression.</exception>
    public SqliteRowProgram(
        IReadOnlyList<DatasetColumn> columns,
        IReadOnlyList<(RowExpression Source, TypedSql Sql)> expressions
    )
    {
        _expressions = [.. expressions.Select(expression => expression.Source)];
        try
        {
            _database.Open();
            LimitValues(MaxValueBytes);

            var writer = new SqliteWriter();
            List<string> outputs =
            [
                .. expressions.Select(each => Write(each.Source, each.Sql, writer)),
            ];
            _inputs = [.. writer.Columns.Select(index => (index, columns[index]))];
            var operations = outputs.Sum(sql => sql.AsSpan().Count('('));
            _valueBytes = Math.Max(MinValueBytes, SharedValueBytes / Math.Max(1, operations));
            Validate(outputs);
            _statement = PrepareQuery(outputs);
        }
        catch
        {
            _database.Dispose();
            throw;
        }
    }

    private string LastError => raw.sqlite3_errmsg(_database.Handle).utf8_to_string();

    public void Dispose()
    {
        _statement.Dispose();
        _database.Dispose();
    }

    public IReadOnlyList<ColumnBatch> Run(IReadOnlyList<ColumnBatch> columns, int rows)
    {
        ColumnBatch[] results =
        [
            .. _expressions.Select(expression => ColumnBatch.Of(expression.Kind, rows)),
        ];
        for (var row = 0; row < rows; row++)
        {
            _rowCharacters = 0;
            LimitValues(_valueBytes);
            for (var i = 0; i < _inputs.Length; i++)
            {
                if (Bind(i + 1, _inputs[i].Column, columns[_inputs[i].Index], row) != raw.SQLITE_OK)
                    throw RowError();
            }

            if (raw.sqlite3_step(_statement) != raw.SQLITE_ROW)
                throw RowError();

            for (var i = 0; i < results.Length; i++)
                Read(i, results[i], row);
            raw.sqlite3_reset(_statement);
        }
        return results;
    }

    private static string JsonArray(DatasetColumn column, ColumnBatch values, int row)
    {
        var width = column.Shape.Aggregate(1, (product, length) => product * length);
        var elements = new ArraySegment<float>(values.Vectors!, row * width, width);
        return $"[{string.Join(',', elements.Select(each => float.IsFinite(each) ? FloatText.Of(each) : "null"))}]";
    }

    private string Write(RowExpression source, TypedSql expression, SqliteWriter writer)
    {
        var registered = writer.Callbacks.Count;
        var sql = expression.Write(writer);
        for (var i = registered; i < writer.Callbacks.Count; i++)
            Require(
                SqliteCallbacks.Register(
                    _database.Handle!,
                    SqliteWriter.CallbackName(i),
                    writer.Callbacks[i],
                    () => _failed = source
                )
            );
        return sql;
    }

    /// <summary>Lets SQLite check the expressions as generated columns, which must be deterministic and read only their own row.</summary>
    private void Validate(List<string> outputs)
    {
        var inputs = string.Concat(_inputs.Select((_, i) => Invariant($", c{i}")));
        var generated = string.Concat(outputs.Select((sql, i) => Invariant($", e{i} AS ({sql})")));
        Require(
            raw.sqlite3_exec(
                _database.Handle,
                $"CREATE TABLE row (id INTEGER PRIMARY KEY{inputs}{generated})"
            )
        );
    }

    private sqlite3_stmt PrepareQuery(List<string> outputs)
    {
        var inputs = string.Concat(_inputs.Select((_, i) => Invariant($", ?{i + 1} AS c{i}")));
        var row = $"SELECT 1 AS id{inputs}";

        var filter = Array.FindIndex(_expressions, expression => expression.IsFilter);
        if (filter >= 0)
        {
            // OFFSET keeps SQLite from copying the condition into every expression.
            row = $"SELECT *, {outputs[filter]} AS kept FROM ({row}) LIMIT 1 OFFSET 0";
            outputs =
            [
                .. outputs.Select(
                    (sql, i) => i == filter ? "kept" : $"CASE WHEN kept THEN {sql} END"
                ),
            ];
        }

        Require(
            raw.sqlite3_prepare_v2(
                _database.Handle,
                $"SELECT {string.Join(", ", outputs.DefaultIfEmpty("id"))} FROM ({row})",
                out var statement
            )
        );
        return statement;
    }

    private int Bind(int parameter, DatasetColumn column, ColumnBatch values, int row) =>
        column.Kind switch
        {
            ColumnKind.Vector => BindText(parameter, JsonArray(column, values, row)),
            ColumnKind.Text or ColumnKind.ImageFile when values.Texts![row] is { } text => BindText(
                parameter,
                text
            ),
            ColumnKind.Number when !double.IsNaN(values.Numbers![row]) => raw.sqlite3_bind_double(
                _statement,
                parameter,
                values.Numbers[row]
            ),
            ColumnKind.ImageFile or ColumnKind.Text or ColumnKind.Number => raw.sqlite3_bind_null(
                _statement,
                parameter
            ),
            _ when values.Missing?[row] == true => raw.sqlite3_bind_null(_statement, parameter),
            ColumnKind.Boolean => raw.sqlite3_bind_int(
                _statement,
                parameter,
                values.Booleans![row] ? 1 : 0
            ),
            _ => raw.sqlite3_bind_int64(_statement, parameter, values.Integers![row]),
        };

    private int BindText(int parameter, string text)
    {
        _rowCharacters += text.Length;
        if (_rowCharacters * ValueBytesPerCharacter > _valueBytes)
            LimitValues(_rowCharacters * ValueBytesPerCharacter);
        return raw.sqlite3_bind_text(_statement, parameter, text);
    }

    private void LimitValues(long bytes) =>
        raw.sqlite3_limit(
            _database.Handle,
            raw.SQLITE_LIMIT_LENGTH,
            (int)Math.Min(bytes, MaxValueBytes)
        );

    private void Read(int column, ColumnBatch results, int row)
    {
        // A blob is NaN. Datasets hold neither NaN nor infinity, so both are missing values.
        if (raw.sqlite3_column_type(_statement, column) is raw.SQLITE_NULL or raw.SQLITE_BLOB)
            results.SetMissing(row);
        else if (results.Texts is { } texts)
            texts[row] = raw.sqlite3_column_text(_statement, column).utf8_to_string();
        else if (results.Booleans is { } flags)
            flags[row] = raw.sqlite3_column_int64(_statement, column) != 0;
        else if (results.Integers is { } integers)
            integers[row] = raw.sqlite3_column_int64(_statement, column);
        else
        {
            var number = raw.sqlite3_column_double(_statement, column);
            results.Numbers![row] = double.IsFinite(number) ? number : double.NaN;
        }
    }

    private void Require(int result)
    {
        if (result != raw.SQLITE_OK)
            throw new SqlExpressionException(
                LastError.Replace(
                    "no such function:",
                    "there is no function with these arguments:",
                    StringComparison.Ordinal
                )
            );
    }

    private InvalidInputException RowError()
    {
        var cause = LastError;
        raw.sqlite3_reset(_statement);

        // An error of SQLite's own functions does not identify its expression.
        var suspects = _failed is null ? _expressions : [_failed];
        _failed = null;
        return new InvalidInputException(
            $"The SQL expression {string.Join(" or ", suspects.Select(each => $"'{each.Name}'"))} failed for a row: {cause}."
        );
    }
}
