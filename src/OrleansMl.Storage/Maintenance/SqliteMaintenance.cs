using System.Data.Common;
using Microsoft.Data.Sqlite;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Maintenance;

/// <summary>Rebuilds the SQLite file and empties its write-ahead log. Writes wait meanwhile.</summary>
internal sealed class SqliteMaintenance(Database database, TimeProvider time) : IDatabaseMaintenance
{
    private const int CheckpointAttempts = 10;

    private static readonly TimeSpan CheckpointPause = TimeSpan.FromMilliseconds(200);

    private long Bytes => SizeOf(database.Location) + SizeOf($"{database.Location}-wal");

    public async Task<(long Bytes, long? FreeBytes)> MeasureAsync(
        CancellationToken cancellationToken
    )
    {
        var used = await database.ScalarAsync(
            "measure the database",
            "SELECT (page_count - freelist_count) * page_size FROM pragma_page_count, pragma_freelist_count, pragma_page_size",
            cancellationToken
        );
        var bytes = Bytes;
        return (bytes, Math.Max(0, bytes - (long)used!));
    }

    public async Task<CompactionResult> CompactAsync(CancellationToken cancellationToken)
    {
        var before = Bytes;
        try
        {
            await using var connection = await database.OpenAsync(cancellationToken);

            // The rebuilt pages pass through the log, which needs the space that the first checkpoint frees.
            await TruncateLogAsync(connection, cancellationToken);
            await RunAsync(connection, "VACUUM", cancellationToken);
            await TruncateLogAsync(connection, cancellationToken);
        }
        catch (SqliteException error)
        {
            throw new UnavailableException(
                Invariant(
                    $"The database {database.Location} could not be compacted: {error.Message} No data was changed. Compaction needs free disk space of up to twice the database's size ({before:N0} bytes)."
                ),
                error
            );
        }

        return new CompactionResult { BytesBefore = before, BytesAfter = Bytes };
    }

    private async Task TruncateLogAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    )
    {
        for (var attempt = 0; attempt < CheckpointAttempts; attempt++)
        {
            if (
                await RunAsync(connection, "PRAGMA wal_checkpoint(TRUNCATE)", cancellationToken)
                is 0L
            )
                return;
            await Task.Delay(CheckpointPause, time, cancellationToken);
        }

        throw new UnavailableException(
            $"The database {database.Location} could not be compacted, because a long read, such as a backup, is using its write-ahead log. Deleted rows may still be readable. Try again later."
        );
    }

    // SQLite blocks the calling thread until the statement ends.
    private static Task<object?> RunAsync(
        DbConnection connection,
        string sql,
        CancellationToken cancellationToken
    ) =>
        DedicatedThread
            .RunAsync(() => connection.ScalarAsync(sql, cancellationToken), cancellationToken)
            .Unwrap();

    private static long SizeOf(string path) =>
        new FileInfo(path) is { Exists: true } file ? file.Length : 0;
}
