using System.Data.Common;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;

namespace OrleansMl.Storage.Operations;

/// <summary>
/// Brings the schema up to date. A migration that silos of the last release may run beside is noted under its negative number until
/// the upgrade is finished: every release refuses greater numbers than it knows, and passes over negative ones.
/// </summary>
internal sealed partial class DatabaseMigrator(
    Database database,
    TimeProvider time,
    ILogger<DatabaseMigrator> logger,
    IReadOnlyList<SqlMigration>? migrations = null
) : IDatabaseMigrator, IClusterUpgrade
{
    /// <summary>Seconds for one migration: an index over a large table takes its time.</summary>
    private const int MigrationTimeoutSeconds = 600;

    private readonly IReadOnlyList<SqlMigration> _migrations =
        migrations ?? SqlResources.Migrations(database.SqlFolder);

    // An upgrade that is finished stays so while this program runs: null until then.
    private volatile HashSet<int>? _finished;

    /// <summary>The last migration that this build knows.</summary>
    private int Schema => _migrations[^1].Version;

    public Task<int> MigrateAsync(CancellationToken cancellationToken) =>
        MigrateAsync(finish: false, cancellationToken);

    public async Task<bool> IsOpenAsync(CancellationToken cancellationToken) =>
        !IsFinished(await ReadAsync(cancellationToken));

    public async Task<bool> KnowsAsync(int migration, CancellationToken cancellationToken) =>
        !(await ReadAsync(cancellationToken)).Contains(-migration);

    /// <summary>The numbers that the database notes, negative while silos may run that don't know them.</summary>
    private async Task<HashSet<int>> ReadAsync(CancellationToken cancellationToken)
    {
        if (_finished is { } finished)
            return finished;
        var noted = await database.QueryAsync(
            "read the schema version",
            "SELECT version FROM oml_migration",
            row => row.GetInt32(0),
            cancellationToken
        );
        HashSet<int> numbers = [.. noted];
        if (IsFinished(numbers))
            _finished = numbers;
        return numbers;
    }

    private bool IsFinished(HashSet<int> noted) =>
        _migrations.All(migration => noted.Contains(migration.Version));

    public Task FinishAsync(CancellationToken cancellationToken) =>
        MigrateAsync(finish: true, cancellationToken);

    private Task<int> MigrateAsync(bool finish, CancellationToken cancellationToken) =>
        database.ExecuteAsync(
            "migrate",
            async (connection, token) =>
            {
                await database.PrepareAsync(connection, token);
                await using var transaction = await database.BeginAsync(connection, token);
                await database.LockMigrationsAsync(connection, token);
                var applied = await ApplyAsync(connection, finish, token);
                await WriteOrleansQueriesAsync(connection, token);
                await transaction.CommitAsync(token);
                return applied;
            },
            cancellationToken
        );

    private async Task<int> ApplyAsync(
        DbConnection connection,
        bool finish,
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
                $"The database {database.Location} is at schema version {newer.Version}, but this build supports only up to version {Schema}. Start a newer build."
            );

        // A new database and an embedded one have no silos of another release.
        finish |= before.Count == 0 || database.SelectPlace is null;
        var applied = 0;
        foreach (var migration in _migrations)
        {
            var row = before.Find(row => Math.Abs(row.Version) == migration.Version);
            if (row.Version != 0)
            {
                if (row.Sha256 != migration.Sha256)
                    throw new ConflictException(
                        $"Migration {migration.Version} ({row.Name}) of the database {database.Location} differs from this build's migration: expected digest {migration.Sha256}, found {row.Sha256}. Run the build that created the database, or restore a backup."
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
            LogApplied(migration.Version, migration.Name, database.Location);
            applied++;
        }
        return applied;
    }

    /// <summary>The queries are code rather than data, so they follow the build; silos read them at their start.</summary>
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
        Message = "Applied migration {Version} ({Name}) to {Location}"
    )]
    private partial void LogApplied(int version, string name, string location);
}
