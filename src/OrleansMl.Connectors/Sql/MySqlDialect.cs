using System.Data;
using System.Data.Common;
using System.Globalization;
using MySqlConnector;

namespace OrleansMl.Connectors.Sql;

internal sealed class MySqlDialect : SqlDialect
{
    public override string Quote(string identifier) =>
        $"`{identifier.Replace("`", "``", StringComparison.Ordinal)}`";

    public override DbConnection Create(string connectionString, string? password)
    {
        var settings = new MySqlConnectionStringBuilder(connectionString)
        {
            Pooling = false,
            AutoEnlist = false,
            AllowLoadLocalInfile = false,
            NoBackslashEscapes = false,
            AllowZeroDateTime = true,
            GuidFormat = MySqlGuidFormat.None,
            TreatTinyAsBoolean = false,
        };
        settings.Password = password ?? settings.Password;
        return new MySqlConnection(settings.ConnectionString);
    }

    public override DbConnection CreateWithToken(string connectionString, string token) =>
        Create($"SSL Mode=VerifyFull;{connectionString}", token);

    public override async Task OpenAsync(DbConnection session, CancellationToken cancellationToken)
    {
        await session.OpenAsync(cancellationToken);

        // An import stops reading while the artifact store is slow, and a server-wide row limit would truncate it silently.
        await using var command = session.CreateCommand();
        command.CommandText =
            "SET time_zone = '+00:00', net_write_timeout = 600, sql_select_limit = 18446744073709551615";
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    public override bool IsLoginFailure(Exception error) =>
        error
            is MySqlException
            {
                ErrorCode: MySqlErrorCode.AccessDenied
                    or MySqlErrorCode.DatabaseAccessDenied
                    or MySqlErrorCode.UnknownDatabase
            };

    public override string? GetQueryError(Exception error) =>
        error
            is MySqlException
            {
                InnerException: null,
                ErrorCode: not MySqlErrorCode.UnableToConnectToHost
            }
            ? error.Message
            : null;

    public override async Task<DbTransaction> BeginReadOnlyAsync(
        DbConnection session,
        CancellationToken cancellationToken
    ) =>
        await ((MySqlConnection)session).BeginTransactionAsync(
            IsolationLevel.RepeatableRead,
            isReadOnly: true,
            cancellationToken
        );

    public override Task CompileAsync(DbCommand command, CancellationToken cancellationToken) =>
        command.PrepareAsync(cancellationToken);

    public override void Restrict(DbCommand command) => RejectSemicolons(command);

    // Prepared statements use the binary protocol. The text protocol rounds FLOAT to six digits.
    public override void Prepare(DbCommand command, IReadOnlyList<SqlColumn> columns) =>
        command.Prepare();

    public override SqlColumn? Map(DbColumn column) =>
        ((MySqlDbColumn)column).ProviderType switch
        {
            MySqlDbType.Byte when column.ColumnSize == 1 => new(SqlType.Boolean, ReadInteger)
            {
                AllowsIntegers = true,
            },
            MySqlDbType.Bit when column.ColumnSize == 1 => new(SqlType.Boolean, ReadInteger),
            MySqlDbType.UInt64 or MySqlDbType.Bit => new(SqlType.BigInteger, (reader, i) =>
                SqlValue.Of(Convert.ToString(reader.GetValue(i), CultureInfo.InvariantCulture)!)
            ),
            MySqlDbType.Decimal or MySqlDbType.NewDecimal => new(
                column.NumericScale == 0 ? SqlType.BigInteger : SqlType.Decimal,
                (reader, i) => SqlValue.Of(((MySqlDataReader)reader).GetMySqlDecimal(i).ToString())
            ),
            MySqlDbType.Float or MySqlDbType.Double => new(SqlType.Float, (reader, i) =>
                SqlValue.Of(reader.GetDouble(i))
            ),
            MySqlDbType.Date or MySqlDbType.Newdate or MySqlDbType.DateTime => new(
                SqlType.Timestamp,
                ReadTimestamp
            ),
            MySqlDbType.Timestamp => new SqlColumn(SqlType.Timestamp, ReadTimestamp).InUtc(),
            MySqlDbType.Time => new(SqlType.Text, ReadTime) { Note = "was read as text" },
            MySqlDbType.Null => SqlColumn.Text,
            _ when Type.GetTypeCode(column.DataType) is >= TypeCode.SByte and <= TypeCode.Int64 =>
                new(SqlType.Integer, ReadInteger),
            _ when column.DataType == typeof(string) => SqlColumn.Text,
            _ when column.DataType == typeof(byte[]) => SqlColumn.Binary,
            _ => null,
        };

    private static SqlValue ReadInteger(DbDataReader reader, int ordinal) =>
        SqlValue.Of(reader.GetInt64(ordinal));

    private static SqlValue ReadTimestamp(DbDataReader reader, int ordinal) =>
        ((MySqlDataReader)reader).GetMySqlDateTime(ordinal) is { IsValidDateTime: true } date
        && date.Day <= DateTime.DaysInMonth(date.Year, date.Month)
            ? SqlValue.Of(date.GetDateTime())
            : SqlValue.Unrepresentable;

    // TIME is a signed duration of up to 838 hours.
    private static SqlValue ReadTime(DbDataReader reader, int ordinal)
    {
        var time = ((MySqlDataReader)reader).GetTimeSpan(ordinal);
        var sign = time < TimeSpan.Zero ? "-" : "";
        return SqlValue.Of(
            string.Create(
                    CultureInfo.InvariantCulture,
                    $@"{sign}{(int)time.Duration().TotalHours:00}:{time:mm\:ss\.FFFFFF}"
                )
                .TrimEnd('.')
        );
    }
}
