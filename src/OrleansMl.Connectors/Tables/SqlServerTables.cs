using System.Data;
using System.Data.Common;
using System.Globalization;
using Microsoft.Data.SqlClient;
using OrleansMl.Contracts.Datasets;
using static System.FormattableString;

namespace OrleansMl.Connectors.Tables;

internal sealed class SqlServerTables : TableDialect
{
    private const int InvalidObjectName = 208;
    private const int MaxKeyCharacters = 450;

    public override int MaxNameBytes => 128;

    public override string Settings => "SET XACT_ABORT ON; SET ANSI_WARNINGS ON";

    public override string Temporary(string name) => $"#{name}";

    public override bool IsMissingTable(DbException error) =>
        error is SqlException { Number: InvalidObjectName };

    public override string TypeOf(ColumnKind kind) =>
        kind switch
        {
            ColumnKind.Integer => "bigint",
            ColumnKind.Number => "float",
            ColumnKind.Boolean => "bit",
            ColumnKind.Date => "datetime2(6)",
            _ => "nvarchar(max)",
        };

    public override string TextKeyType(int keyColumns) =>
        Invariant($"nvarchar({MaxKeyCharacters / keyColumns}) COLLATE Latin1_General_100_BIN2");

    public override string Lock(long id) =>
        Invariant(
            $"DECLARE @result int; EXEC @result = sp_getapplock 'orleansml:{id}', 'Exclusive'; SELECT IIF(@result >= 0, 1, 0)"
        );

    public override string CreateTable(string table, string definition) =>
        $"IF OBJECT_ID(N'{table.Replace("'", "''", StringComparison.Ordinal)}') IS NULL CREATE TABLE {table} ({definition})";

    // The join keeps SELECT INTO from copying an IDENTITY property.
    public override string CreateStage(string stage, string table, string selection) =>
        $"SELECT TOP 0 {selection}, CAST(0 AS bigint) AS oml_row INTO {stage} FROM (SELECT 1 AS n) one LEFT JOIN {table} t ON 1 = 0";

    // Style 3 is the lossless one for floats, and 126 for dates and money.
    public override string AsText(DestinationColumn column) =>
        Invariant(
            $"CONVERT(nvarchar(max), {column.Name}, {(column.Type is "float" or "real" ? 3 : 126)})"
        );

    public override string Update(
        string table,
        string staged,
        string match,
        IEnumerable<string> assignments
    ) => $"UPDATE t SET {string.Join(", ", assignments)} FROM {table} t JOIN {staged} s ON {match}";

    protected override void SetValue(DbParameter parameter, object value, DestinationColumn? column)
    {
        if (value is DateTime)
            parameter.DbType = DbType.DateTime2;

        // The server would convert a float's binary digits, and turn 0.1 into 0.10000000000000001.
        parameter.Value =
            value is double number
            && column?.Type is "decimal"
            && decimal.TryParse(
                number.ToString(CultureInfo.InvariantCulture),
                NumberStyles.Float,
                CultureInfo.InvariantCulture,
                out var exact
            )
                ? exact
                : value;
    }
}
