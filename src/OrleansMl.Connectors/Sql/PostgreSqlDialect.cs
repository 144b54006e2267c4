using System.Data;
using System.Data.Common;
using System.Globalization;
using Npgsql;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Connectors.Sql;

internal sealed class PostgreSqlDialect : SqlDialect
{
    private const string Money = "money";
    private const string UnknownType = "-.-";
    private static readonly long Epoch = DatasetDates.Of(
        new DateTime(2000, 1, 1, 0, 0, 0, DateTimeKind.Utc)
    );

    // Money is a count of the smallest unit of lc_monetary, such as a yen, but Npgsql always takes it for cents.
    private decimal _moneyUnit;

    public override string Quote(string identifier) =>
        $"\"{identifier.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    public override DbConnection Create(string connectionString, string? password)
    {
        var settings = new NpgsqlConnectionStringBuilder(connectionString)
        {
            Pooling = false,
            Enlist = false,
            Timezone = "UTC",
            ReadBufferSize = 64 << 10,
        };
        settings.ApplicationName ??= "OrleansMl";
        settings.Password = password ?? settings.Password;
        return new NpgsqlConnection(settings.ConnectionString);
    }

    public override DbConnection CreateWithToken(string connectionString, string token)
    {
        var session = (NpgsqlConnection)Create(
            $"SSL Mode=VerifyFull;{connectionString}",
            password: null
        );
#pragma warning disable CS0618 // Npgsql keeps the type catalog of every connection string forever, so tokens must not be part of it.
        session.ProvidePasswordCallback = (_, _, _, _) => token;
#pragma warning restore CS0618
        return session;
    }

    public override bool IsLoginFailure(Exception error) =>
        error
            is PostgresException
            {
                SqlState: PostgresErrorCodes.InvalidPassword
                    or PostgresErrorCodes.InvalidAuthorizationSpecification
                    or PostgresErrorCodes.InvalidCatalogName
            };

    public override string? GetQueryError(Exception error) =>
        error is PostgresException { InvariantSeverity: "ERROR" } reported
            ? $"{reported.MessageText}. {reported.Hint}".TrimEnd()
            : null;

    public override async Task<DbTransaction> BeginReadOnlyAsync(
        DbConnection session,
        CancellationToken cancellationToken
    )
    {
        var transaction = await session.BeginTransactionAsync(
            IsolationLevel.RepeatableRead,
            cancellationToken
        );
        await using var command = session.CreateCommand();
        command.CommandText = "SET TRANSACTION READ ONLY";
        await command.ExecuteNonQueryAsync(cancellationToken);
        return transaction;
    }

    public override async Task CompileAsync(DbCommand command, CancellationToken cancellationToken)
    {
        await using var reader = await command.ExecuteReaderAsync(
            CommandBehavior.SchemaOnly,
            cancellationToken
        );
    }

    // Npgsql knows neither the row types of tables nor the types that were created after its first connection.
    public override async Task<string[]> ReadTypeNamesAsync(
        DbDataReader reader,
        DbConnection session,
        CancellationToken cancellationToken
    )
    {
        var names = await base.ReadTypeNamesAsync(reader, session, cancellationToken);
        var unknown = Enumerable
            .Range(0, names.Length)
            .Where(i => names[i] is UnknownType)
            .ToDictionary(i => i, ((NpgsqlDataReader)reader).GetDataTypeOID);
        var hasMoney = (await reader.GetColumnSchemaAsync(cancellationToken)).Any(column =>
            ((Npgsql.Schema.NpgsqlDbColumn)column).PostgresType.Name is Money
        );
        await reader.CloseAsync();

        foreach (var (ordinal, oid) in unknown)
        {
            await using var command = session.CreateCommand();
            command.CommandText = "SELECT pg_catalog.format_type($1::oid, NULL)";
            command.Parameters.Add(new NpgsqlParameter<long> { TypedValue = oid });
            names[ordinal] = (string)(await command.ExecuteScalarAsync(cancellationToken))!;
        }

        if (hasMoney)
        {
            await using var command = session.CreateCommand();
            command.CommandText = "SELECT pg_catalog.scale(0::money::numeric)";
            var scale = (int)(await command.ExecuteScalarAsync(cancellationToken))!;
            _moneyUnit = new decimal(1, 0, 0, isNegative: false, (byte)scale);
        }
        return names;
    }

    // With a positional parameter, Npgsql sends the text unsplit, and the server rejects a second statement such as COMMIT.
    // It is binary, so that a forgotten placeholder such as "id > $1" is a type error.
    public override void Restrict(DbCommand command) =>
        command.Parameters.Add(new NpgsqlParameter<byte[]> { TypedValue = [] });

    // The server's text is exact for every type, including numerics beyond System.Decimal and the types of extensions.
    public override void Prepare(DbCommand command, IReadOnlyList<SqlColumn> columns) =>
        ((NpgsqlCommand)command).UnknownResultTypeList = [
            .. columns.Select(column =>
                column
                    is {
                        Type: SqlType.Text or SqlType.Decimal or SqlType.BigInteger,
                        TypeName: not (Money or "bytea")
                    }
            ),
        ];

    public override SqlColumn? Map(DbColumn column) =>
        ((Npgsql.Schema.NpgsqlDbColumn)column).PostgresType.Name switch
        {
            "smallint" => new(SqlType.Integer, (reader, i) => SqlValue.Of(reader.GetInt16(i))),
            "integer" => new(SqlType.Integer, (reader, i) => SqlValue.Of(reader.GetInt32(i))),
            "bigint" => new(SqlType.Integer, (reader, i) => SqlValue.Of(reader.GetInt64(i))),
            "real" => new(SqlType.Float, (reader, i) => SqlValue.Of(reader.GetFloat(i))),
            "double precision" => new(SqlType.Float, (reader, i) =>
                SqlValue.Of(reader.GetDouble(i))
            ),
            "boolean" => new(SqlType.Boolean, (reader, i) => SqlValue.Of(reader.GetBoolean(i))),
            "numeric" => new(
                column is { NumericPrecision: > 0, NumericScale: null or 0 }
                    ? SqlType.BigInteger
                    : SqlType.Decimal,
                ReadNumeric
            ),
            Money => new(SqlType.Decimal, (reader, i) =>
                SqlValue.Of(
                    (decimal.Truncate(reader.GetDecimal(i) * 100) * _moneyUnit).ToString(
                        CultureInfo.InvariantCulture
                    )
                )
            ),
            "date" => new(SqlType.Timestamp, (reader, i) =>
                SinceEpoch((Int128)reader.GetInt32(i) * TimeSpan.MicrosecondsPerDay)
            ),
            "timestamp without time zone" => new(SqlType.Timestamp, ReadTimestamp),
            "timestamp with time zone" => new SqlColumn(SqlType.Timestamp, ReadTimestamp).InUtc(),
            "bytea" => SqlColumn.Binary,
            "text" or "character varying" or "name" or "uuid" => SqlColumn.Text,
            "character" => SqlColumn.PaddedText,
            _ => SqlColumn.Text with { Note = "was read as text" },
        };

    private static SqlValue ReadNumeric(DbDataReader reader, int ordinal) =>
        reader.GetString(ordinal) is [.., >= '0' and <= '9'] digits
            ? SqlValue.Of(digits)
            : SqlValue.Unrepresentable;

    // The raw integer does not depend on Npgsql's legacy timestamp switch, which a host may have set.
    private static SqlValue ReadTimestamp(DbDataReader reader, int ordinal) =>
        SinceEpoch(reader.GetInt64(ordinal));

    private static SqlValue SinceEpoch(Int128 microseconds)
    {
        var value = microseconds + Epoch;
        return value < DatasetDates.Earliest || value > DatasetDates.Latest
            ? SqlValue.Unrepresentable
            : SqlValue.Of((long)value);
    }
}
