using System.Data.Common;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Operations;

/// <summary>
/// Migrates the schema. A backward-compatible migration is recorded with a negative number until the upgrade is finished, because every release
/// rejects numbers above those it knows but ignores negative ones.
/// </summary>
internal sealed partial class DatabaseMigrator(
    Database database,
    TimeProvider time,
    ILogger<DatabaseMigrator> logger,
    IReadOnlyList<SqlMigration>? migrations = null
) : IDatabaseMigrator, IClusterUpgrade, IDatabaseCache
{
    /// <summary>The timeout per migration. Indexing a large table is slow.</summary>
    private const int MigrationTimeoutSeconds = 600;

    /// <summary>The oldest release whose silos work next to this build's.</summary>
    private const string PreviousRelease = "0.8.0";

    /// <summary>A migration that came with <see cref="PreviousRelease"/>. Once its number is positive, no older silo can start.</summary>
    private const int PreviousReleaseMigration = 123;

    private static readonly TimeSpan DefaultHeartbeatTimeout = TimeSpan.FromSeconds(15);

    private readonly IReadOnlyList<SqlMigration> _migrations = migrations
        ?? SqlResources.Migrations(database.SqlFolder);

    // Cached, because a finished upgrade is permanent.
    private volatile bool _isFinished;

    /// <summary>The last migration that this build knows.</summary>
    private int Schema => _migrations[^1].Version;

    public Task<int> MigrateAsync(CancellationToken cancellationToken) =>
        MigrateAsync(DefaultHeartbeatTimeout, cancellationToken);

    public Task<int> MigrateAsync(TimeSpan heartbeatTimeout, CancellationToken cancellationToken) =>
        MigrateAsync(finish: false, heartbeatTimeout, cancellationToken);

    public async Task<bool> IsOpenAsync(CancellationToken cancellationToken)
    {
        if (_isFinished)
            return false;

        var recorded = await database.QueryAsync(
            "read the schema version",
            "SELECT version FROM oml_migration",
            row => row.GetInt32(0),
            cancellationToken
        );
        if (_migrations.Any(each => !recorded.Contains(each.Version)))
            return true;

        _isFinished = true;
        return false;
    }

    public Task FinishAsync(CancellationToken cancellationToken) =>
        MigrateAsync(finish: true, DefaultHeartbeatTimeout, cancellationToken);

    /// <inheritdoc/>
    public void DropCached() => _isFinished = false;

    private Task<int> MigrateAsync(
        bool finish,
        TimeSpan heartbeatTimeout,
        CancellationToken cancellationToken
    ) =>
        database.ExecuteAsync(
            "migrate",
            async (connection, token) =>
            {
                await database.PrepareAsync(connection, token);
                await using var transaction = await database.BeginAsync(connection, token);
                await database.LockMigrationsAsync(connection, token);
                var applied = await ApplyAsync(connection, finish, heartbeatTimeout, token);
                await WriteOrleansQueriesAsync(connection, token);
                await transaction.CommitAsync(token);
                await database.FinishMigrationsAsync(connection, token);
                return applied;
            },
            cancellationToken
        );

    private async Task<int> ApplyAsync(
        DbConnection connection,
        bool finish,
        TimeSpan heartbeatTimeout,
        CancellationToken token
    )
    {
        await connection.RunAsync(
            "CREATE TABLE IF NOT EXISTS oml_migration (version integer NOT NULL PRIMARY KEY, name text NOT NULL, sha256 text NOT NULL, applied_ticks bigint NOT NULL)",
            token
        );
        var before = await connection.QueryAsync(
            "SELECT version, name, sha256 FROM oml_migration",
            row => (Version: row.GetInt32(0), Name: row.GetString(1), Sha256: row.GetString(2)),
            token
        );
        if (before.Find(row => row.Version > Schema) is { Version: > 0 } newer)
            throw new ConflictException(
                Invariant(
                    $"The database {database.Location} is at schema version {newer.Version}, but this build supports only up to version {Schema}. Start a newer build."
                )
            );

        // New and embedded databases have no silos of another release.
        var isUnshared = before.Count == 0 || database.SelectPlace is null;
        var skipsRelease =
            !isUnshared && !before.Exists(row => row.Version == PreviousReleaseMigration);
        if (skipsRelease)
            await RequireFullStopAsync(connection, heartbeatTimeout, token);

        // Finishing under the same lock keeps the stopped silos from returning.
        finish |= isUnshared || skipsRelease;

        var applied = 0;
        foreach (var migration in _migrations)
        {
            var row = before.Find(row => Math.Abs(row.Version) == migration.Version);
            if (row.Version != 0)
            {
                if (row.Sha256 != migration.Sha256)
                    throw new ConflictException(
                        Invariant(
                            $"Migration {migration.Version} ({row.Name}) of the database {database.Location} differs from this build's migration: expected digest {migration.Sha256}, found {row.Sha256}. Run the build that created the database, or restore a backup."
                        )
                    );
                if (finish && row.Version < 0)
                    await connection.RunAsync(
                        "UPDATE oml_migration SET version = @version WHERE version = -@version",
                        token,
                        ("version", migration.Version)
                    );
                continue;
            }
            if (migration.Finishing && !finish)
                continue;
            await using var command = connection.CreateCommand(migration.Sql);
            command.CommandTimeout = MigrationTimeoutSeconds;
            await command.ExecuteNonQueryAsync(token);
            await connection.RunAsync(
                "INSERT INTO oml_migration (version, name, sha256, applied_ticks) VALUES (@version, @name, @sha256, @ticks)",
                token,
                ("version", finish ? migration.Version : -migration.Version),
                ("name", migration.Name),
                ("sha256", migration.Sha256),
                ("ticks", time.GetUtcNow().UtcTicks)
            );
            applied++;
        }

        if (applied > 0)
            LogApplied(applied, database.Location);
        return applied;
    }

    /// <summary>
    /// Rejects a database that silos still use. That includes silos of the previous release whose own upgrade is open, because they
    /// still call each other as the release before them did.
    /// </summary>
    private async Task RequireFullStopAsync(
        DbConnection connection,
        TimeSpan heartbeatTimeout,
        CancellationToken token
    )
    {
        // All clusters in a database share its schema.
        var heartbeats = new SiloHeartbeats(connection, time);
        if (
            await heartbeats.WatchAsync(cluster: null, heartbeatTimeout, token) is
            { AnyRunning: true }
        )
            throw new ConflictException(
                $"This silo cannot join the silos that are running on the database {database.Location}: they are older than release {PreviousRelease}, or their upgrade to it is not finished. The database was not changed. Either stop all silos and then start this release, or first upgrade them to {PreviousRelease}, one release at a time, and run 'oml upgrade finish' after each."
            );
    }

    /// <summary>Overwrites the Orleans queries, which are code and so follow the build. Silos read them at startup.</summary>
    private async Task WriteOrleansQueriesAsync(DbConnection connection, CancellationToken token)
    {
        foreach (var (key, text) in SqlResources.OrleansQueries(database.SqlFolder))
        {
            await connection.RunAsync(
                "INSERT INTO OrleansQuery (QueryKey, QueryText) VALUES (@key, @text) ON CONFLICT (QueryKey) DO UPDATE SET QueryText = excluded.QueryText WHERE OrleansQuery.QueryText <> excluded.QueryText",
                token,
                ("key", key),
                ("text", text)
            );
        }
    }

    [LoggerMessage(
        EventId = 4002,
        Level = LogLevel.Information,
        Message = "Applied {Count} migrations to {Location}"
    )]
    private partial void LogApplied(int count, string location);
}
