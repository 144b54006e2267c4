using System.Data.Common;
using System.Security.Cryptography;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Storage.Artifacts;
using OrleansMl.Storage.Artifacts.Blobs;
using OrleansMl.Storage.Entra;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage;

/// <summary>
/// Checks a silo's storage without creating, migrating or locking it, so that the silo may run meanwhile. Each check returns a
/// description of what it found, or throws.
/// </summary>
public sealed class StorageDiagnostics(StorageOptions options, TimeProvider time)
{
    private readonly EntraIdentities _identities = new(
        options.Entra,
        hostCredential: null,
        time,
        NullLogger<EntraIdentities>.Instance
    );

    /// <summary>Checks that this user can write to a folder, or create it.</summary>
    /// <exception cref="IOException">The folder is not writable.</exception>
    public static string CheckFolder(string folder)
    {
        var path = Path.GetFullPath(folder);
        var existing = path;
        while (!Path.Exists(existing))
            existing = Path.GetDirectoryName(existing)!;

        try
        {
            var name = Path.Combine(existing, $".oml-doctor-{Guid.NewGuid():N}");
            using var file = File.Create(name, 1, FileOptions.DeleteOnClose);
            file.WriteByte(0);
            file.Flush(flushToDisk: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new IOException(
                $"Cannot write to '{path}' as {Environment.UserName}: {e.Message}",
                e
            );
        }

        var free = Invariant($"{new DriveInfo(existing).AvailableFreeSpace / 1e9:F1} GB free");
        return existing == path ? $"{path} is writable, {free}" : $"{path} can be created, {free}";
    }

    /// <summary>Connects to the database and checks that this build supports its schema.</summary>
    public async Task<string> CheckDatabaseAsync(CancellationToken cancellationToken)
    {
        await using var database = Connect();
        var isEmbedded = database is SqliteDatabase;
        if (isEmbedded && !File.Exists(database.Location))
        {
            CheckFolder(Path.GetDirectoryName(database.Location)!);
            return $"SQLite {database.Location} will be created when the silo starts";
        }

        var name = $"{(isEmbedded ? "SQLite" : "PostgreSQL")} {database.Location}";
        try
        {
            await using var connection = await database.OpenAsync(cancellationToken);
            if (
                !isEmbedded
                && await connection.ScalarAsync("SHOW transaction_read_only", cancellationToken)
                    is "on"
            )
                throw new UnavailableException(
                    $"{name} is read-only. Connect to the primary server."
                );

            var versions = await connection.QueryAsync(
                "SELECT version FROM oml_migration",
                row => row.GetInt32(0),
                cancellationToken
            );
            var supported = SqlResources.Migrations(database.SqlFolder)[^1].Version;
            var version = versions.DefaultIfEmpty().Max();
            return version <= supported
                ? Invariant($"{name}, schema version {version}")
                : throw new ConflictException(
                    Invariant(
                        $"{name} is at schema version {version}, but this build supports only up to version {supported}. Install a newer build."
                    )
                );
        }
        catch (DbException e) when (IsMissingTable(e))
        {
            return $"{name} is empty; the first silo will create the schema";
        }
        catch (DbException e)
        {
            throw new UnavailableException(
                $"{name} cannot be read: {PostgreSqlLogin.Describe(e)}",
                e
            );
        }
    }

    /// <summary>Checks the artifact store. In S3 and Blob Storage it writes, reads and deletes one object of random bytes.</summary>
    /// <param name="scratch">A temporary folder.</param>
    public async Task<string> CheckArtifactsAsync(
        string scratch,
        CancellationToken cancellationToken
    )
    {
        var artifacts = options.Artifacts;
        if (artifacts.Kind == ArtifactKind.Local)
            return CheckFolder(artifacts.Path);

        var cache = CheckFolder(artifacts.CachePath);
        var store = artifacts.Kind switch
        {
            ArtifactKind.S3 => await CheckS3Async(scratch, cancellationToken),
            ArtifactKind.AzureBlob => await CheckObjectsAsync(
                BlobArtifactStore.Open(
                    artifacts.AzureBlob,
                    hostClient: null,
                    _identities,
                    Stage(scratch)
                ),
                $"the container '{artifacts.AzureBlob.Container}'",
                cancellationToken
            ),
            _ => await CheckPostgreSqlAsync(cancellationToken),
        };
        return $"{store}; the cache {cache}";
    }

    private LocalArtifactStore Stage(string scratch) =>
        new(scratch, time, NullLogger<LocalArtifactStore>.Instance);

    private async Task<string> CheckS3Async(string scratch, CancellationToken cancellationToken)
    {
        var s3 = options.Artifacts.S3;
        using var store = new S3ArtifactStore(
            S3Clients.Create(s3, null, time),
            s3,
            Stage(scratch),
            NullLogger<S3ArtifactStore>.Instance
        );
        return await CheckObjectsAsync(store, $"the bucket '{s3.Bucket}'", cancellationToken);
    }

    private static async Task<string> CheckObjectsAsync(
        ObjectArtifactStore store,
        string place,
        CancellationToken cancellationToken
    )
    {
        using var content = new MemoryStream(RandomNumberGenerator.GetBytes(1024));
        var artifact = await store.PutAsync(content, cancellationToken);
        try
        {
            // Reading to the end verifies the hash.
            await using var stream = await store.OpenReadAsync(
                artifact.Id,
                null,
                cancellationToken
            );
            await stream.CopyToAsync(Stream.Null, cancellationToken);
        }
        finally
        {
            await store.DeleteAsync(artifact.Id, cancellationToken);
        }
        return $"wrote, read and deleted a test object in {place}";
    }

    private async Task<string> CheckPostgreSqlAsync(CancellationToken cancellationToken)
    {
        await using var database = Connect();
        try
        {
            using var store = new PostgreSqlArtifactStore(database, time);
            await store.FindAsync(ArtifactId.Parse(new string('0', 64)), cancellationToken);
            return $"the tables in {database.Location} are readable";
        }
        catch (DbException e) when (IsMissingTable(e))
        {
            return $"the first silo will create the tables in {database.Location}";
        }
    }

    private Database Connect()
    {
        var settings = options.Database;
        var retry = new DatabaseRetry(
            TimeSpan.FromSeconds(1),
            time,
            NullLogger<DatabaseRetry>.Instance
        );
        if (settings.Provider != DatabaseProvider.Sqlite)
            return new PostgreSqlDatabase(
                PostgreSqlLogin.From(settings, _identities.GetClusterTokenAsync),
                TimeSpan.FromSeconds(settings.IdleTransactionSeconds),
                retry,
                settings.Schema
            );

        // A read-write connection would checkpoint an existing write-ahead log, and a read-only one would leave a new log behind.
        var sqlite = new SqliteConnectionStringBuilder(settings.ConnectionString)
        {
            Pooling = false,
        };
        sqlite.Mode = File.Exists($"{sqlite.DataSource}-wal")
            ? SqliteOpenMode.ReadOnly
            : SqliteOpenMode.ReadWrite;
        return new SqliteDatabase(sqlite.ConnectionString, retry);
    }

    private static bool IsMissingTable(DbException error) =>
        error is PostgresException { SqlState: PostgresErrorCodes.UndefinedTable }
        || (
            error is SqliteException
            && error.Message.Contains("no such table", StringComparison.Ordinal)
        );
}
