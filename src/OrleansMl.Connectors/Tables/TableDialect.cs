using System.Data.Common;
using OrleansMl.Contracts.Connections;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Operations;

namespace OrleansMl.Connectors.Tables;

/// <summary>The parts of an upsert that differ between servers. In all statements, <c>t</c> is the target and <c>s</c> the staged rows.</summary>
internal abstract class TableDialect
{
    // SQL Server's limits for one statement, and a size well below MySQL's max_allowed_packet.
    private const int MaxParameters = 2_000;
    private const int MaxCharacters = 500_000;

    public abstract int MaxNameBytes { get; }

    /// <summary>Sets what conversions depend on.</summary>
    public abstract string Settings { get; }

    public static TableDialect Of(ConnectionType type) =>
        type switch
        {
            ConnectionType.PostgreSql => new PostgreSqlTables(),
            ConnectionType.MySql => Integration.MySql.Use<TableDialect>(() => new MySqlTables()),
            _ => Integration.SqlServer.Use<TableDialect>(() => new SqlServerTables()),
        };

    /// <summary>Returns how statements refer to one of the session's temporary tables.</summary>
    public abstract string Temporary(string name);

    public abstract bool IsMissingTable(DbException error);

    public virtual bool IsBinary(DbDataReader columns, int ordinal) =>
        columns.GetFieldType(ordinal) == typeof(byte[]);

    public abstract string TypeOf(ColumnKind kind);

    /// <summary>Returns a case-sensitive string type that fits into a primary key of this many columns.</summary>
    public abstract string TextKeyType(int keyColumns);

    /// <summary>Returns a query that waits for a lock, holds it at least until the transaction ends, and returns 1.</summary>
    public abstract string Lock(long id);

    public virtual string CreateTable(string table, string definition) =>
        $"CREATE TABLE IF NOT EXISTS {table} ({definition})";

    /// <summary>Creates a temporary table with the types of the selected columns, followed by the 64-bit <c>oml_row</c>.</summary>
    public abstract string CreateStage(string stage, string table, string selection);

    public abstract string AsText(DestinationColumn column);

    /// <summary>Returns what must precede the first statement that joins a filled temporary table.</summary>
    public virtual string Analyze(string stage) => "";

    public abstract string Update(
        string table,
        string staged,
        string match,
        IEnumerable<string> assignments
    );

    public virtual async Task StageAsync(
        TableSession session,
        string stage,
        IReadOnlyList<DestinationColumn> columns,
        IReadOnlyList<object?[]> rows
    )
    {
        for (var next = 0; next < rows.Count; )
        {
            await using var command = session.CreateCommand("");
            List<string> tuples = [];
            var characters = 0;
            do
            {
                var row = rows[next++];
                characters += row.OfType<string>().Sum(text => text.Length);
                tuples.Add(
                    $"({string.Join(',', row.Select((value, i) => Bind(command, value, columns.ElementAtOrDefault(i))))})"
                );
            } while (
                next < rows.Count
                && command.Parameters.Count + rows[next].Length <= MaxParameters
                && characters < MaxCharacters
            );

            command.CommandText = $"INSERT INTO {stage} VALUES {string.Join(',', tuples)}";
            await command.ExecuteNonQueryAsync(session.CancellationToken);
        }
    }

    protected virtual void SetValue(
        DbParameter parameter,
        object value,
        DestinationColumn? column
    ) => parameter.Value = value;

    private string Bind(DbCommand command, object? value, DestinationColumn? column)
    {
        if (value is null)
            return "NULL";

        var parameter = command.CreateParameter();
        parameter.ParameterName = $"@p{command.Parameters.Count}";
        SetValue(
            parameter,
            value is DateTime date ? DateTime.SpecifyKind(date, DateTimeKind.Unspecified) : value,
            column
        );
        command.Parameters.Add(parameter);
        return parameter.ParameterName;
    }
}
