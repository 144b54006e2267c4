using System.Data.Common;
using MySqlConnector;
using OrleansMl.Contracts.Datasets;
using static System.FormattableString;

namespace OrleansMl.Connectors.Tables;

internal sealed class MySqlTables : TableDialect
{
    private const int MaxKeyCharacters = 765;

    public override int MaxNameBytes => 64;

    // Otherwise, the server could truncate values with only a warning, and replace a key of 0 with a generated one.
    // This also clears NO_BACKSLASH_ESCAPES, which the driver's escaping does not expect.
    public override string Settings => "SET sql_mode = 'STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO'";

    public override string Temporary(string name) => name;

    public override bool IsMissingTable(DbException error) =>
        error is MySqlException { ErrorCode: MySqlErrorCode.NoSuchTable };

    public override string TypeOf(ColumnKind kind) =>
        kind switch
        {
            ColumnKind.Integer => "bigint",
            ColumnKind.Number => "double",
            ColumnKind.Boolean => "boolean",
            ColumnKind.Date => "datetime(6)",
            ColumnKind.Vector or ColumnKind.Tensor => "json",
            _ => "longtext CHARACTER SET utf8mb4",
        };

    public override string TextKeyType(int keyColumns) =>
        Invariant(
            $"varchar({MaxKeyCharacters / keyColumns}) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin"
        );

    public override string Lock(long id) => Invariant($"SELECT GET_LOCK('orleansml:{id}', 86400)");

    // The outer join drops NOT NULL and automatic timestamps, which could replace a missing value.
    // Servers with sql_require_primary_key also require one of temporary tables.
    public override string CreateStage(string stage, string table, string selection) =>
        $"CREATE TEMPORARY TABLE {stage} (PRIMARY KEY (oml_row)) AS SELECT {selection}, {long.MaxValue} AS oml_row FROM (SELECT 1) one LEFT JOIN {table} t ON FALSE LIMIT 0";

    public override string AsText(DestinationColumn column) => $"CAST({column.Name} AS CHAR)";

    public override string Update(
        string table,
        string staged,
        string match,
        IEnumerable<string> assignments
    ) =>
        $"UPDATE {table} t JOIN {staged} s ON {match} SET {string.Join(", ", assignments.Select(assignment => $"t.{assignment}"))}";
}
