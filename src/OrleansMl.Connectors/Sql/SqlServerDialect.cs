using System.Data;
using System.Data.Common;
using System.Globalization;
using Microsoft.Data.SqlClient;
using OrleansMl.Contracts;

namespace OrleansMl.Connectors.Sql;

/// <summary>SQL Server has no read-only transactions. A query must be valid as a subquery, and its transaction is never committed.</summary>
internal sealed class SqlServerDialect : SqlDialect
{
    private const int LoginFailed = 18456;
    private const int CannotOpenDatabase = 4060;
    private const int FatalSeverity = 20;

    public override string CountRows => "COUNT_BIG(*)";

    public override string Quote(string identifier) =>
        $"[{identifier.Replace("]", "]]", StringComparison.Ordinal)}]";

    public override DbConnection Create(string connectionString, string? password)
    {
        RequireCultures();
        var settings = new SqlConnectionStringBuilder(connectionString)
        {
            Pooling = false,
            Enlist = false,
        };
        RejectAmbientIdentity(settings.Authentication);
        if (password is not null)
            settings.Password = password;
        return new SqlConnection(settings.ConnectionString);
    }

    public override DbConnection CreateWithToken(string connectionString, string token)
    {
        var session = (SqlConnection)Create(connectionString, password: null);
        session.AccessToken = token;
        return session;
    }

    public override bool IsLoginFailure(Exception error) =>
        error is SqlException { Number: LoginFailed or CannotOpenDatabase };

    public override string? GetQueryError(Exception error) =>
        error is SqlException { Class: < FatalSeverity, Number: > 0 } ? error.Message : null;

    // The driver does not implement DbException.IsTransient (https://github.com/dotnet/SqlClient/issues/649).
    public override bool IsTransient(Exception error) =>
        error is SqlException reported
        && !IsLoginFailure(error)
        && reported
            .Errors.Cast<SqlError>()
            .Any(each => SqlConfigurableRetryFactory.BaselineTransientErrors.Contains(each.Number));

    public override async Task<DbTransaction> BeginReadOnlyAsync(
        DbConnection session,
        CancellationToken cancellationToken
    )
    {
        await using var command = session.CreateCommand();
        command.CommandText =
            "SELECT snapshot_isolation_state FROM sys.databases WHERE name = DB_NAME()";
        var hasSnapshots = await command.ExecuteScalarAsync(cancellationToken) is (byte)1;
        return await session.BeginTransactionAsync(
            hasSnapshots ? IsolationLevel.Snapshot : IsolationLevel.ReadCommitted,
            cancellationToken
        );
    }

    public override async Task CompileAsync(DbCommand command, CancellationToken cancellationToken)
    {
        command.Parameters.Add(
            new SqlParameter("@tsql", SqlDbType.NVarChar, size: -1) { Value = command.CommandText }
        );
        command.CommandText = "sys.sp_describe_first_result_set";
        command.CommandType = CommandType.StoredProcedure;
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    public override string SelectNoRows(string table) => $"SELECT TOP 0 * FROM {table}";

    public override void Restrict(DbCommand command) => RejectSemicolons(command);

    public override SqlColumn? Map(DbColumn column) =>
        column.DataTypeName switch
        {
            "tinyint" or "smallint" or "int" or "bigint" => new(SqlType.Integer, (reader, i) =>
                SqlValue.Of(Convert.ToInt64(reader.GetValue(i), CultureInfo.InvariantCulture))
            ),
            "bit" => new(SqlType.Boolean, (reader, i) => SqlValue.Of(reader.GetBoolean(i))),
            "real" => new(SqlType.Float, (reader, i) => SqlValue.Of(reader.GetFloat(i))),
            "float" => new(SqlType.Float, (reader, i) => SqlValue.Of(reader.GetDouble(i))),
            "decimal" or "numeric" => new(
                column.NumericScale == 0 ? SqlType.BigInteger : SqlType.Decimal,
                (reader, i) => SqlValue.Of(((SqlDataReader)reader).GetSqlDecimal(i).ToString())
            ),
            "money" or "smallmoney" => new(SqlType.Decimal, (reader, i) =>
                SqlValue.Of(reader.GetDecimal(i).ToString(CultureInfo.InvariantCulture))
            ),
            "date" or "smalldatetime" or "datetime" or "datetime2" => new(
                SqlType.Timestamp,
                (reader, i) => SqlValue.Of(reader.GetDateTime(i))
            ),
            "datetimeoffset" => new SqlColumn(SqlType.Timestamp, (reader, i) =>
                SqlValue.Of(reader.GetFieldValue<DateTimeOffset>(i).UtcDateTime)
            ).InUtc(),
            "time" => new(SqlType.Text, (reader, i) =>
                SqlValue.Of(
                    reader.GetFieldValue<TimeSpan>(i).ToString("c", CultureInfo.InvariantCulture)
                )
            )
            {
                Note = "was read as text",
            },
            "uniqueidentifier" => new(SqlType.Text, (reader, i) =>
                SqlValue.Of(reader.GetGuid(i).ToString())
            ),
            "char" or "nchar" => SqlColumn.PaddedText,
            _ when column.DataType == typeof(string) => SqlColumn.Text,
            _ when column.DataType == typeof(byte[]) => SqlColumn.Binary,
            _ => null,
        };

    public override string TimestampLiteral(DateTime value, SqlColumn column)
    {
        var literal = string.Create(
            CultureInfo.InvariantCulture,
            $"CAST('{value:yyyy-MM-ddTHH:mm:ss.ffffff}' AS datetime2)"
        );

        // The type datetime counts in 1/300 s, which the driver has rounded to milliseconds.
        return column.TypeName == "datetime" ? $"CAST({literal} AS datetime)" : literal;
    }

    // In a host that references the driver's Azure extension, the other methods would sign in as the silo.
    private static void RejectAmbientIdentity(SqlAuthenticationMethod method)
    {
        // By name, because ActiveDirectoryPassword is obsolete.
        if (
            method.ToString()
            is not (
                "NotSpecified"
                or "SqlPassword"
                or "ActiveDirectoryPassword"
                or "ActiveDirectoryServicePrincipal"
            )
        )
            throw new ConflictException(
                $"A SQL Server connection cannot use Authentication={method}, which can sign in as the silo. Ask an administrator to remove it, and to set the connection's Entra:Credential."
            );
    }

    private static void RequireCultures()
    {
        if (CultureInfo.GetCultures(CultureTypes.NeutralCultures).Length <= 1)
            throw new ConflictException(
                "SQL Server's driver needs culture data, which this silo has turned off. Ask an administrator to start the silos with DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=false and, on Linux, with libicu installed and LC_ALL=C.UTF-8."
            );

        // The runtime lets that variable override the switch in runtimeconfig.json, but the driver reads the switch first.
        AppContext.SetSwitch("System.Globalization.Invariant", isEnabled: false);
    }
}
