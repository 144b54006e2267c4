using System.Data.Common;
using System.Globalization;
using Npgsql;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using static System.FormattableString;

namespace OrleansMl.Connectors.Tables;

internal sealed class PostgreSqlTables : TableDialect
{
    public override int MaxNameBytes => 63;

    public override string Settings =>
        "SET LOCAL datestyle = ISO; SET LOCAL extra_float_digits = 3";

    public override string Temporary(string name) => $"pg_temp.{name}";

    public override bool IsMissingTable(DbException error) =>
        error.SqlState is PostgresErrorCodes.UndefinedTable;

    public override bool IsBinary(DbDataReader columns, int ordinal) =>
        columns.GetDataTypeName(ordinal) is "bytea";

    public override string TypeOf(ColumnKind kind) =>
        kind switch
        {
            ColumnKind.Integer => "bigint",
            ColumnKind.Number => "double precision",
            ColumnKind.Boolean => "boolean",
            ColumnKind.Date => "timestamp",
            ColumnKind.Vector => "real[]",
            _ => "text",
        };

    public override string TextKeyType(int keyColumns) => "text";

    public override string Lock(long id) => Invariant($"SELECT 1 FROM pg_advisory_xact_lock({id})");

    public override string CreateStage(string stage, string table, string selection) =>
        $"CREATE TEMPORARY TABLE {stage} ON COMMIT DROP AS SELECT {selection}, 0::bigint AS oml_row FROM {table} t WITH NO DATA";

    public override string AsText(DestinationColumn column) => $"{column.Name}::text";

    // Autovacuum never analyzes temporary tables, and the join's plan depends on their size.
    public override string Analyze(string stage) => $"ANALYZE {stage}; ";

    public override string Update(
        string table,
        string staged,
        string match,
        IEnumerable<string> assignments
    ) => $"UPDATE {table} t SET {string.Join(", ", assignments)} FROM {staged} s WHERE {match}";

    // COPY parses each value as the column's own type, whatever that is.
    public override async Task StageAsync(
        TableSession session,
        string stage,
        IReadOnlyList<DestinationColumn> columns,
        IReadOnlyList<object?[]> rows
    )
    {
        var connection = (NpgsqlConnection)session.Connection;
        await using var copy = await connection.BeginTextImportAsync(
            $"COPY {stage} FROM STDIN (FORMAT csv)",
            session.CancellationToken
        );
        foreach (var row in rows)
            await copy.WriteAsync(
                $"{string.Join(',', row.Select(Format))}\n".AsMemory(),
                session.CancellationToken
            );
    }

    private static string? Format(object? value) =>
        value switch
        {
            string text => $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"",
            bool boolean => boolean ? "1" : "0",
            byte[] bytes => $"\\x{Convert.ToHexString(bytes)}",
            DateTime date => DatasetDates.Format(DatasetDates.Of(date)),
            _ => Convert.ToString(value, CultureInfo.InvariantCulture),
        };
}
