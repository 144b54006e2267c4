using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Artifacts.Splitting;

/// <summary>Stores the layouts of split artifacts in <c>oml_artifact_part</c>.</summary>
internal sealed class SqlArtifactLayouts(Database database, TimeProvider time)
{
    private const long RemainderStart = -1;

    /// <summary>Stores a layout, or resets its age. A file always splits the same way.</summary>
    public async Task<ArtifactInfo> PutAsync(
        ArtifactLayout layout,
        CancellationToken cancellationToken
    )
    {
        var now = time.GetUtcNow();
        var remainder = new ArtifactPart(
            layout.Remainder,
            RemainderStart,
            layout.GetStoredFiles()[layout.Remainder]
        );
        await database.TransactAsync(
            "store an artifact's layout",
            async (connection, token) =>
            {
                foreach (var part in layout.Parts.Prepend(remainder))
                    await connection.RunAsync(
                        """
                        INSERT INTO oml_artifact_part (artifact, start, part, bytes, stored_ticks) VALUES (@artifact, @start, @part, @bytes, @now)
                        ON CONFLICT (artifact, start) DO UPDATE SET stored_ticks = excluded.stored_ticks
                        """,
                        token,
                        ("artifact", layout.Id.Hex),
                        ("start", part.Offset),
                        ("part", part.Id.Hex),
                        ("bytes", part.Bytes),
                        ("now", now.UtcTicks)
                    );
                return 0;
            },
            cancellationToken
        );
        return new(layout.Id, layout.Bytes, now) { Layout = layout };
    }

    /// <summary>Returns an artifact with its layout; null if it has none. The parts may have been collected since.</summary>
    public async Task<ArtifactInfo?> FindAsync(ArtifactId id, CancellationToken cancellationToken)
    {
        var rows = await database.QueryAsync(
            "read an artifact's layout",
            "SELECT part, start, bytes, stored_ticks FROM oml_artifact_part WHERE artifact = @artifact ORDER BY start",
            row =>
                (
                    Part: new ArtifactPart(
                        ArtifactId.Parse(row.GetString(0)),
                        row.GetInt64(1),
                        row.GetInt64(2)
                    ),
                    StoredAt: new DateTimeOffset(row.GetInt64(3), TimeSpan.Zero)
                ),
            cancellationToken,
            ("artifact", id.Hex)
        );
        if (rows is not [var (remainder, storedAt), ..])
            return null;

        var bytes = rows.Sum(row => row.Part.Bytes);
        return new(id, bytes, storedAt)
        {
            Layout = new(id, bytes, remainder.Id, [.. rows.Skip(1).Select(row => row.Part)]),
        };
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
}
