using System.Data.Common;
using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Core.Connections;
using static System.FormattableString;

namespace OrleansMl.Connectors.Sql;

/// <summary>Runs a user's query, with optional filters, in one read-only transaction. Owns the session.</summary>
internal sealed class SqlQuery(
    SourceRequest request,
    DbConnection session,
    SqlConnections connections,
    TimeProvider time
) : IAsyncDisposable
{
    // The driver's own timeout only matters if the server does not react to a cancellation.
    private const int GraceSeconds = 15;

    private readonly string _text = request.Source.Query!.TrimEnd().TrimEnd(';');
    private readonly CancellationTokenSource _deadline = new(
        TimeSpan.FromSeconds(request.Connection.Options.TimeoutSeconds),
        time
    );
    private DbTransaction? _transaction;

    public SqlDialect Dialect { get; } = SqlDialect.Of(request.Connection.Type);

    public IReadOnlyList<SqlColumn> Columns { get; private set; } = [];

    // The line break ends a trailing comment.
    private string Table => $"({_text}\n) AS q";

    /// <summary>Begins the transaction and finds the columns. Text that is valid both alone and as a subquery is a single SELECT.</summary>
    public async Task BeginAsync(CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(
            cancellationToken,
            _deadline.Token
        );
        var isCompiled = false;
        try
        {
            _transaction = await Dialect.BeginReadOnlyAsync(session, stop.Token);
            await using (var alone = CreateCommand(_text))
                await Dialect.CompileAsync(alone, stop.Token);
            isCompiled = true;

            await using var nested = CreateCommand(Dialect.SelectNoRows(Table));
            await using var reader = await nested.ExecuteReaderAsync(stop.Token);
            var schema = await reader.GetColumnSchemaAsync(stop.Token);
            var types = await Dialect.ReadTypeNamesAsync(reader, session, stop.Token);
            Columns = [.. schema.Zip(types, Map)];
        }
        catch (Exception error) when (IsFromDriver(error))
        {
            var failure = Translate(error, cancellationToken);
            throw isCompiled && failure is InvalidInputException
                ? new InvalidInputException(
                    $"query: expected a read-only SELECT statement that can run as a subquery. {failure.Message}"
                )
                : failure;
        }

        if (
            Columns.CountBy(column => column.Name).FirstOrDefault(name => name.Value > 1).Key is
            { } repeated
        )
            throw new InvalidInputException(
                $"query: expected distinct column names, got '{repeated}' more than once. Rename the columns with AS."
            );
    }

    /// <summary>Streams the rows that meet a condition, or all rows. Every row is returned in the same array.</summary>
    public IEnumerable<SqlValue[]> Read(string? condition, CancellationToken cancellationToken) =>
        Read(
            condition is null ? _text : $"SELECT * FROM {Table} WHERE {condition}",
            [.. Columns],
            cancellationToken
        );

    public long Count(string condition, CancellationToken cancellationToken) =>
        CountRowsOf($"{Table} WHERE {condition}", cancellationToken);

    /// <summary>Counts the values that several rows have in a list of quoted columns.</summary>
    public long CountRepeated(string columns, CancellationToken cancellationToken) =>
        CountRowsOf(
            $"(SELECT 1 AS one FROM {Table} GROUP BY {columns} HAVING COUNT(*) > 1) AS repeated",
            cancellationToken
        );

    public int OrdinalOf(string name, string option)
    {
        var ordinal = Columns.TakeWhile(column => column.Name != name).Count();
        return ordinal < Columns.Count
            ? ordinal
            : throw new InvalidInputException(
                $"{option}: the query has no column '{name}'. Available columns: {string.Join(", ", Columns.Select(column => $"'{column.Name}'"))}."
            );
    }

    public string Literal(long value, SqlColumn column) =>
        column.Type is SqlType.Timestamp
            ? Dialect.TimestampLiteral(
                DateTime.UnixEpoch.AddTicks(value * TimeSpan.TicksPerMicrosecond),
                column
            )
            : value.ToString(CultureInfo.InvariantCulture);

    public async ValueTask DisposeAsync()
    {
        _deadline.Dispose();
        try
        {
            await session.DisposeAsync();
        }
        catch (Exception error) when (IsFromDriver(error))
        {
            // The server rolls back the transaction of a broken session.
        }
    }

    private static bool IsFromDriver(Exception error) =>
        error
            is DbException
                or IOException
                or System.Net.Sockets.SocketException
                or TimeoutException
                or OperationCanceledException;

    private static void IgnoreErrors(Action action)
    {
        try
        {
            action();
        }
        catch (Exception error) when (IsFromDriver(error) || error is InvalidOperationException)
        {
            // Abandoning a query makes it fail, which must not hide the reason for abandoning it.
        }
    }

    private long CountRowsOf(string source, CancellationToken cancellationToken)
    {
        var count = new SqlColumn(SqlType.Integer, (reader, i) => SqlValue.Of(reader.GetInt64(i)));
        return Read($"SELECT {Dialect.CountRows} FROM {source}", [count], cancellationToken)
            .Sum(row => row[0].Integer);
    }

    private IEnumerable<SqlValue[]> Read(
        string sql,
        SqlColumn[] columns,
        CancellationToken cancellationToken
    )
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(
            cancellationToken,
            _deadline.Token
        );
        using var command = CreateCommand(sql);
        using var cancellation = stop.Token.Register(() => IgnoreErrors(command.Cancel));
        var row = new SqlValue[columns.Length];
        DbDataReader? reader = null;
        var isComplete = false;
        try
        {
            while (Advance())
                yield return row;
            isComplete = true;
        }
        finally
        {
            // Closing a reader would otherwise download all remaining rows.
            if (!isComplete)
                IgnoreErrors(command.Cancel);
            IgnoreErrors(() => reader?.Dispose());
        }

        bool Advance()
        {
            try
            {
                stop.Token.ThrowIfCancellationRequested();
                if (reader is null)
                {
                    Dialect.Prepare(command, columns);
                    reader = command.ExecuteReader();
                }

                var hasRow = reader.Read();

                // MySQL can end an interrupted query without an error.
                stop.Token.ThrowIfCancellationRequested();
                if (hasRow)
                    Fill(row, reader, columns);
                return hasRow;
            }
            catch (Exception error) when (IsFromDriver(error))
            {
                throw Translate(error, cancellationToken);
            }
        }
    }

    private static void Fill(SqlValue[] row, DbDataReader reader, SqlColumn[] columns)
    {
        var i = 0;
        try
        {
            for (; i < columns.Length; i++)
                row[i] = reader.IsDBNull(i) ? default : columns[i].Read(reader, i);
        }
        catch (Exception error)
            when (error
                    is InvalidCastException
                        or FormatException
                        or OverflowException
                        or ArgumentException
            )
        {
            throw Unsupported(columns[i].Name, columns[i].TypeName);
        }
    }

    private static InvalidInputException Unsupported(string column, string type) =>
        new(
            $"Column '{column}' has {type} values that cannot be read. Convert the column with CAST in the query, or leave it out."
        );

    private SqlColumn Map(DbColumn column, string type) =>
        (Dialect.Map(column) ?? throw Unsupported(column.ColumnName, type)) with
        {
            Name = column.ColumnName,
            TypeName = type,
        };

    private DbCommand CreateCommand(string sql)
    {
        var command = session.CreateCommand();
        command.Transaction = _transaction;
        command.CommandText = sql;
        command.CommandTimeout = request.Connection.Options.TimeoutSeconds + GraceSeconds;
        Dialect.Restrict(command);
        return command;
    }

    private Exception Translate(Exception error, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return _deadline.IsCancellationRequested
            ? new ConflictException(
                Invariant(
                    $"Connection '{request.Connection}': the query exceeded the limit of {request.Connection.Options.TimeoutSeconds} s ({nameof(ConnectionOptions.TimeoutSeconds)}). Select fewer rows, or ask an administrator to raise the limit."
                )
            )
            : connections.Translate(request.Connection, error);
    }
}
