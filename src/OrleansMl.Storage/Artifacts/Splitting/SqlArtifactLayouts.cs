using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Artifacts.Splitting;

/// <summary>Stores the layouts and patches of split artifacts in <c>oml_artifact_part</c>.</summary>
internal sealed class SqlArtifactLayouts(Database database, TimeProvider time)
{
    private const long RemainderStart = -1;

    /// <summary>Stores a layout, or resets its age. A file always splits the same way.</summary>
    public async Task<ArtifactInfo> PutAsync(
        ArtifactLayout layout,
        CancellationToken cancellationToken
    )
    {
        var remainder = new ArtifactPart(
            layout.Remainder,
            RemainderStart,
            layout.GetStoredFiles()[layout.Remainder]
        );
        return await PutAsync(layout, [remainder, .. layout.Parts], cancellationToken);
    }

    /// <summary>Stores a patch, or resets its age. Returns null if the file already has another one, whose parts may be gone.</summary>
    public async Task<ArtifactInfo?> TryPutAsync(
        ArtifactPatch patch,
        CancellationToken cancellationToken
    )
    {
        await PutAsync(
            patch,
            [
                new(patch.Difference.Id, RemainderStart, patch.Difference.Bytes),
                new(patch.Base.Id, 0, patch.Base.Bytes),
            ],
            cancellationToken
        );
        var stored = await FindAsync(patch.Id, cancellationToken);
        return patch.Equals(stored?.Assembly) ? stored : null;
    }

    /// <summary>Returns an artifact with its layout; null if it has none. The parts may have been collected since.</summary>
    public async Task<ArtifactInfo?> FindAsync(ArtifactId id, CancellationToken cancellationToken)
    {
        var rows = await database.QueryAsync(
            "read an artifact's layout",
            "SELECT part, start, bytes, stored_ticks, coalesce(patched_bytes, 0) FROM oml_artifact_part WHERE artifact = @artifact ORDER BY start",
            row =>
                (
                    Part: new ArtifactPart(
                        ArtifactId.Parse(row.GetString(0)),
                        row.GetInt64(1),
                        row.GetInt64(2)
                    ),
                    StoredAt: new DateTimeOffset(row.GetInt64(3), TimeSpan.Zero),
                    PatchedBytes: row.GetInt64(4)
                ),
            cancellationToken,
            ("artifact", id.Hex)
        );
        if (rows is not [var (remainder, storedAt, patchedBytes), ..])
            return null;

        IArtifactAssembly assembly =
            patchedBytes > 0
                ? new ArtifactPatch(
                    id,
                    patchedBytes,
                    (rows[1].Part.Id, rows[1].Part.Bytes),
                    (remainder.Id, remainder.Bytes)
                )
                : new ArtifactLayout(
                    id,
                    rows.Sum(row => row.Part.Bytes),
                    remainder.Id,
                    [.. rows.Skip(1).Select(row => row.Part)]
                );
        return new(id, assembly.Bytes, storedAt) { Assembly = assembly };
    }

    /// <summary>Deletes the layouts of unreferenced artifacts that were last stored before a time.</summary>
    public Task DeleteUnreferencedAsync(
        DateTimeOffset storedBefore,
        CancellationToken cancellationToken
    ) =>
        database.RunAsync(
            "delete artifact layouts",
            """
            DELETE FROM oml_artifact_part WHERE stored_ticks < @before
            AND NOT EXISTS (SELECT 1 FROM oml_artifact_reference r WHERE r.artifact = oml_artifact_part.artifact)
            """,
            cancellationToken,
            ("before", storedBefore.UtcTicks)
        );

    private async Task<ArtifactInfo> PutAsync(
        IArtifactAssembly assembly,
        IReadOnlyList<ArtifactPart> parts,
        CancellationToken cancellationToken
    )
    {
        var now = time.GetUtcNow();
        await database.TransactAsync(
            "store an artifact's layout",
            async (connection, token) =>
            {
                foreach (var part in parts)
                    await connection.RunAsync(
                        """
                        INSERT INTO oml_artifact_part (artifact, start, part, bytes, stored_ticks, patched_bytes)
                        VALUES (@artifact, @start, @part, @bytes, @now, nullif(@patched, 0))
                        ON CONFLICT (artifact, start) DO UPDATE SET stored_ticks = excluded.stored_ticks
                        """,
                        token,
                        ("artifact", assembly.Id.Hex),
                        ("start", part.Offset),
                        ("part", part.Id.Hex),
                        ("bytes", part.Bytes),
                        ("now", now.UtcTicks),
                        ("patched", assembly is ArtifactPatch ? assembly.Bytes : 0)
                    );
                return 0;
            },
            cancellationToken
        );
        return new(assembly.Id, assembly.Bytes, now) { Assembly = assembly };
    }
}
