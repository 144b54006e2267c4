using System.Buffers;
using System.Data.Common;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Artifacts;

/// <summary>
/// Stores artifacts as 1 MiB rows. Each put is one transaction, so partial artifacts are never visible or left after a crash. Reads fetch one
/// chunk at a time and hold no connection in between. Thread-safe.
/// </summary>
internal sealed class PostgreSqlArtifactStore(Database database, TimeProvider time)
    : IArtifactStore,
        IArtifactExpiry,
        IArtifactStoreHealth,
        IDisposable
{
    private const int ChunkBytes = 1 << 20;
    private const int PageRows = 1000;

    // An upload holds its connection until its last chunk is written, so uploads get only half of the pool.
    private readonly SemaphoreSlim _uploads = new(Math.Max(1, database.PoolSize / 2));
    private readonly RecentFailure _failure = new();

    public string? Problem => _failure.Message;

    public Task<ArtifactInfo> PutAsync(Stream content, CancellationToken cancellationToken) =>
        database.LimitAsync(token => QueueUploadAsync(content, token), cancellationToken);

    public async Task<ArtifactInfo?> FindAsync(
        ArtifactId id,
        CancellationToken cancellationToken
    ) => (await FindRowAsync(id, cancellationToken))?.Info;

    public async Task<Stream> OpenReadAsync(
        ArtifactId id,
        ArtifactRange? range,
        CancellationToken cancellationToken
    )
    {
        var row = await FindRowAsync(id, cancellationToken)
            ?? throw new ArtifactNotFoundException(
                $"Artifact {id} is not in the database {database.Location}."
            );
        var (offset, length) = ArtifactReadStream.Cut(range, row.Info.Bytes);
        return new ArtifactReadStream(
            new PostgreSqlChunkStream(database, id, row.Upload, row.ChunkBytes, offset),
            id,
            $"the database {database.Location}",
            length,
            range is null
        );
    }

    public async IAsyncEnumerable<ArtifactInfo> ListAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var after = "";
        while (true)
        {
            var start = after;
            var page = await database.QueryAsync(
                "list artifacts",
                "SELECT artifact, bytes, stored_ticks FROM oml_artifact WHERE artifact > @after ORDER BY artifact LIMIT @limit",
                row => new ArtifactInfo(
                    ArtifactId.Parse(row.GetString(0)),
                    row.GetInt64(1),
                    new DateTimeOffset(row.GetInt64(2), TimeSpan.Zero)
                ),
                cancellationToken,
                ("after", start),
                ("limit", PageRows)
            );
            foreach (var info in page)
                yield return info;
            if (page.Count < PageRows)
                yield break;
            after = page[^1].Id.Hex;
        }
    }

    public Task<bool> DeleteAsync(ArtifactId id, CancellationToken cancellationToken) =>
        DeleteOlderAsync(id, DateTimeOffset.MaxValue, cancellationToken);

    public Task<bool> DeleteOlderAsync(
        ArtifactId id,
        DateTimeOffset storedBefore,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "delete an artifact",
            async (connection, token) =>
            {
                var upload = await connection.ScalarAsync(
                    "DELETE FROM oml_artifact WHERE artifact = @id AND stored_ticks < @before RETURNING upload",
                    token,
                    ("id", id.Hex),
                    ("before", storedBefore.UtcTicks)
                );
                if (upload is null)
                    return false;
                await DropChunksAsync(connection, (Guid)upload, token);
                return true;
            },
            cancellationToken
        );

    public void Dispose() => _uploads.Dispose();

    private async Task<ArtifactInfo> QueueUploadAsync(
        Stream content,
        CancellationToken cancellationToken
    )
    {
        await _uploads.WaitAsync(cancellationToken);
        try
        {
            var stored = await UploadAsync(content, cancellationToken);
            _failure.Clear();
            return stored;
        }
        // The database's own health check reports outages, but its queries still work while the disk rejects writes.
        catch (UnavailableException error) when (!error.IsOutage)
        {
            _failure.Record(error.Message);
            throw;
        }
        finally
        {
            _uploads.Release();
        }
    }

    private Task<ArtifactInfo> UploadAsync(Stream content, CancellationToken cancellationToken)
    {
        const string What = "store an artifact";
        if (!content.CanSeek)
            return database.TransactOnceAsync(
                What,
                (connection, token) => WriteAsync(connection, content, token),
                cancellationToken
            );
        var start = content.Position;
        return database.TransactAsync(
            What,
            (connection, token) =>
            {
                content.Position = start;
                return WriteAsync(connection, content, token);
            },
            cancellationToken
        );
    }

    private async Task<ArtifactInfo> WriteAsync(
        DbConnection connection,
        Stream content,
        CancellationToken token
    )
    {
        var upload = Guid.NewGuid();
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        long bytes = 0;
        var buffer = ArrayPool<byte>.Shared.Rent(ChunkBytes);
        try
        {
            for (var ordinal = 0; ; ordinal++)
            {
                var read = await content.ReadAtLeastAsync(
                    buffer.AsMemory(0, ChunkBytes),
                    ChunkBytes,
                    throwOnEndOfStream: false,
                    token
                );
                if (read == 0)
                    break;
                hash.AppendData(buffer, 0, read);
                await connection.RunAsync(
                    "INSERT INTO oml_artifact_chunk (upload, ordinal, data) VALUES (@upload, @ordinal, @data)",
                    token,
                    ("upload", upload),
                    ("ordinal", ordinal),
                    ("data", new ArraySegment<byte>(buffer, 0, read))
                );
                bytes += read;
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }

        var id = ArtifactId.FromDigest(hash.GetHashAndReset());
        var kept = await connection.QueryAsync(
            "INSERT INTO oml_artifact (artifact, upload, bytes, chunk_bytes, stored_ticks) VALUES (@id, @upload, @bytes, @chunk, @now) ON CONFLICT (artifact) DO UPDATE SET stored_ticks = greatest(oml_artifact.stored_ticks, excluded.stored_ticks) RETURNING upload, stored_ticks",
            row => (Upload: row.GetGuid(0), Ticks: row.GetInt64(1)),
            token,
            ("id", id.Hex),
            ("upload", upload),
            ("bytes", bytes),
            ("chunk", ChunkBytes),
            ("now", time.GetUtcNow().UtcTicks)
        );
        if (kept[0].Upload != upload)
            await DropChunksAsync(
                connection,
                await RepairAsync(connection, id, kept[0].Upload, upload, token),
                token
            );
        return new ArtifactInfo(id, bytes, new DateTimeOffset(kept[0].Ticks, TimeSpan.Zero));
    }

    /// <summary>Replaces a stored copy if it differs from the new one. An intact copy stays, because it may have readers.</summary>
    /// <returns>The upload that is no longer needed.</returns>
    private static async Task<Guid> RepairAsync(
        DbConnection connection,
        ArtifactId id,
        Guid stored,
        Guid upload,
        CancellationToken token
    )
    {
        var replaced = await connection.RunAsync(
            """
            UPDATE oml_artifact SET upload = @upload, chunk_bytes = @chunk WHERE artifact = @id AND EXISTS (
                SELECT 1 FROM oml_artifact_chunk fresh LEFT JOIN oml_artifact_chunk old ON old.upload = @stored AND old.ordinal = fresh.ordinal
                WHERE fresh.upload = @upload AND old.data IS DISTINCT FROM fresh.data)
            """,
            token,
            ("id", id.Hex),
            ("stored", stored),
            ("upload", upload),
            ("chunk", ChunkBytes)
        );
        return replaced > 0 ? stored : upload;
    }

    private static Task<int> DropChunksAsync(
        DbConnection connection,
        Guid upload,
        CancellationToken token
    ) =>
        connection.RunAsync(
            "DELETE FROM oml_artifact_chunk WHERE upload = @upload",
            token,
            ("upload", upload)
        );

    private async Task<Row?> FindRowAsync(ArtifactId id, CancellationToken cancellationToken)
    {
        var rows = await database.QueryAsync(
            "find an artifact",
            "SELECT upload, bytes, chunk_bytes, stored_ticks FROM oml_artifact WHERE artifact = @id",
            row => new Row(
                row.GetGuid(0),
                row.GetInt32(2),
                new ArtifactInfo(
                    id,
                    row.GetInt64(1),
                    new DateTimeOffset(row.GetInt64(3), TimeSpan.Zero)
                )
            ),
            cancellationToken,
            ("id", id.Hex)
        );
        return rows.SingleOrDefault();
    }

    private sealed record Row(Guid Upload, int ChunkBytes, ArtifactInfo Info);
}
