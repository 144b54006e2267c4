using System.Data.Common;
using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Connections;
using OrleansMl.Core.Operations;

namespace OrleansMl.Connectors.Sql;

/// <summary>Everything that differs between database servers.</summary>
internal abstract class SqlDialect
{
    public static SqlDialect Of(ConnectionType type) =>
        type switch
        {
            ConnectionType.PostgreSql => new PostgreSqlDialect(),
            ConnectionType.MySql => Integration.MySql.Use<SqlDialect>(() => new MySqlDialect()),
            ConnectionType.SqlServer => Integration.SqlServer.Use<SqlDialect>(() =>
                new SqlServerDialect()
            ),
            _ => throw new ArgumentOutOfRangeException(nameof(type), type, "Not a database."),
        };

    public abstract string Quote(string identifier);

    public abstract DbConnection Create(string connectionString, string? password);

    /// <summary>
    /// Creates a session that signs in with an Entra token. Whoever receives the token can use it elsewhere, so the server's certificate
    /// is verified unless the connection string says otherwise.
    /// </summary>
    public abstract DbConnection CreateWithToken(string connectionString, string token);

    public virtual Task OpenAsync(DbConnection session, CancellationToken cancellationToken) =>
        session.OpenAsync(cancellationToken);

    public abstract bool IsLoginFailure(Exception error);

    /// <summary>Returns the server's complaint about a statement; null if the connection itself failed.</summary>
    public abstract string? GetQueryError(Exception error);

    /// <summary>Returns whether the server reported a condition that another attempt may not meet, such as a deadlock.</summary>
    public virtual bool IsTransient(Exception error) =>
        error is DbException { IsTransient: true } && GetQueryError(error) is not null;

    /// <summary>Returns the names of the columns' types. May close the reader.</summary>
    public virtual Task<string[]> ReadTypeNamesAsync(
        DbDataReader reader,
        DbConnection session,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult<string[]>([
            .. Enumerable.Range(0, reader.FieldCount).Select(reader.GetDataTypeName),
        ]);

    /// <summary>Begins a transaction that reads one snapshot and cannot write, as far as the server supports that.</summary>
    public abstract Task<DbTransaction> BeginReadOnlyAsync(
        DbConnection session,
        CancellationToken cancellationToken
    );

    /// <summary>Has the server parse a statement without running it.</summary>
    public abstract Task CompileAsync(DbCommand command, CancellationToken cancellationToken);

    public virtual string SelectNoRows(string table) => $"SELECT * FROM {table} LIMIT 0";

    public virtual string CountRows => "COUNT(*)";

    /// <summary>Adjusts a command that contains a user's query.</summary>
    public virtual void Restrict(DbCommand command) { }

    /// <summary>Selects the wire formats that the columns' readers expect.</summary>
    public virtual void Prepare(DbCommand command, IReadOnlyList<SqlColumn> columns) { }

    /// <summary>Returns how to read a column; null if its type is not supported.</summary>
    public abstract SqlColumn? Map(DbColumn column);

    public virtual string TimestampLiteral(DateTime value, SqlColumn column) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"TIMESTAMP '{value:yyyy-MM-dd HH:mm:ss.ffffff}'"
        );

    /// <summary>For drivers that send several statements at once. Recognizing strings and comments would depend on the server's settings.</summary>
    protected static void RejectSemicolons(DbCommand command)
    {
        if (command.CommandText.Contains(';', StringComparison.Ordinal))
            throw new InvalidInputException(
                "query: expected one SELECT statement, got a semicolon inside it. Remove semicolons from comments too, and write CHAR(59) for one in a string."
            );
    }
}
