using System.Data.Common;
using Npgsql;
using OrleansMl.Core.Operations;

namespace OrleansMl.Storage.Operations.Failovers;

/// <summary>Reads a <see cref="DatabasePosition"/> in one statement, which needs no privileges beyond the tables.</summary>
/// <param name="tag">The probing silo's <see cref="SiloTag"/>.</param>
internal sealed class DatabasePositionReader(string tag)
{
    /// <summary>The condition that selects the catalog's row in which the silos count heartbeats.</summary>
    public const string Heartbeat = $"kind = '{CatalogKinds.Database}' AND key = 'heartbeat'";

    /// <summary>The condition that the silo with the parameter <c>tag</c> is fenced.</summary>
    public const string IsFenced = "EXISTS (SELECT 1 FROM oml_fenced_silo WHERE tag = @tag)";

    // The function oml_check_fence deletes all but the last 100 periods.
    private const string LacksReceipt = """
        EXISTS (
            SELECT 1 FROM json_to_recordset(@receipts::json) AS own (period bigint, session text, number bigint)
            WHERE own.period >= (SELECT coalesce(max(period), 0) - 100 FROM oml_receipt)
              AND own.number > coalesce((SELECT number FROM oml_receipt WHERE period = own.period AND session = own.session), 0)
        )
        """;

    private bool _hasTimeline = true;

    /// <summary>Creates a command that returns whether a primary lacks one of the receipts.</summary>
    public static DbCommand CreateCheck(DbConnection connection, CommitReceipt[] receipts) =>
        connection.CreateCommand(
            receipts.Length > 0
                ? $"SELECT NOT pg_is_in_recovery() AND {LacksReceipt}"
                : "SELECT false",
            ToParameter(receipts)
        );

    /// <summary>Returns null on a replica, which may lag without having lost anything.</summary>
    public async Task<DatabasePosition?> ReadAsync(
        DbConnection connection,
        CommitReceipt[] receipts
    )
    {
        var lacksCommits = receipts.Length > 0 ? LacksReceipt : "false";
        try
        {
            return await QueryAsync(connection, receipts, lacksCommits, _hasTimeline);
        }
        catch (PostgresException error)
            when (receipts.Length > 0 && error.SqlState == PostgresErrorCodes.UndefinedTable)
        {
            // The backup of a release without receipts was restored.
            return await QueryAsync(connection, receipts, lacksCommits: "true", _hasTimeline);
        }
        catch (PostgresException error)
            when (_hasTimeline
                && error.SqlState
                    is PostgresErrorCodes.FeatureNotSupported
                        or PostgresErrorCodes.InsufficientPrivilege
                        or PostgresErrorCodes.ObjectNotInPrerequisiteState
                        or PostgresErrorCodes.UndefinedFunction
            )
        {
            // Services with shared storage may lack the functions of the write-ahead log.
            var position = await QueryAsync(
                connection,
                receipts,
                lacksCommits,
                withTimeline: false
            );
            _hasTimeline = false;
            return position;
        }
    }

    private static (string, object?) ToParameter(CommitReceipt[] receipts)
    {
        var rows = receipts.Select(receipt => new
        {
            period = receipt.Period,
            session = receipt.Session,
            number = receipt.Number,
        });
        return ("receipts", DatabaseText.Json(rows));
    }

    private async Task<DatabasePosition?> QueryAsync(
        DbConnection connection,
        CommitReceipt[] receipts,
        string lacksCommits,
        bool withTimeline
    )
    {
        var rows = await connection.QueryAsync(
            $"""
            SELECT
                (SELECT (summary::json ->> 'beat')::bigint FROM oml_catalogue WHERE {Heartbeat}),
                (SELECT (summary::json ->> 'ticks')::bigint FROM oml_catalogue WHERE {Heartbeat}),
                {(withTimeline ? "left(pg_walfile_name(pg_current_wal_lsn()), 8)" : "NULL")},
                current_setting('synchronous_standby_names') <> '' AND current_setting('synchronous_commit') NOT IN ('off', 'local'),
                (SELECT coalesce(max(number), 0) FROM oml_federated_device),
                (SELECT summary FROM oml_catalogue WHERE kind = '{CatalogKinds.Database}' AND key = '{DatabaseRollbacks.Key}'),
                current_setting('transaction_read_only') = 'on',
                {lacksCommits},
                {IsFenced}
            WHERE NOT pg_is_in_recovery()
            """,
            row => new DatabasePosition(
                row.IsDBNull(0) ? 0 : row.GetInt64(0),
                row.IsDBNull(1) ? null : new DateTimeOffset(row.GetInt64(1), TimeSpan.Zero),
                row.IsDBNull(2) ? null : row.GetString(2),
                row.GetBoolean(3),
                row.GetInt64(4),
                row.IsDBNull(5) ? null : DatabaseRollbacks.Parse(row.GetString(5))
            )
            {
                IsReadOnly = row.GetBoolean(6),
                LacksCommits = row.GetBoolean(7),
                IsFenced = row.GetBoolean(8),
                Receipts = receipts,
            },
            CancellationToken.None,
            ToParameter(receipts),
            ("tag", tag)
        );
        return rows.SingleOrDefault();
    }
}
