using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Storage.Artifacts;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Maintenance;

/// <inheritdoc/>
internal sealed class ArtifactCopies(
    IArtifactStore store,
    LocalArtifactStore local,
    Database database
) : IArtifactCopies
{
    private const int BufferBytes = 1 << 20;

    private readonly IArtifactStore? _shared = (store as CachedArtifactStore)?.Remote;

    // Each half is limited by itself, so that a page does not scan the rest of the index.
    public async Task<IReadOnlyList<(ArtifactId Id, bool IsSplit)>> ListAsync(
        ArtifactId? after,
        int limit,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "list stored files",
            """
            SELECT id, (SELECT count(*) FROM oml_artifact_part WHERE artifact = id) FROM (
                SELECT id FROM (
                    SELECT DISTINCT artifact AS id FROM oml_artifact_reference WHERE artifact > @after ORDER BY 1 LIMIT @limit) AS files
                UNION SELECT id FROM (
                    SELECT DISTINCT part AS id FROM oml_artifact_part p
                    WHERE part > @after AND EXISTS (SELECT 1 FROM oml_artifact_reference r WHERE r.artifact = p.artifact)
                    ORDER BY 1 LIMIT @limit) AS parts
            ) AS page ORDER BY id LIMIT @limit
            """,
            row => (ArtifactId.Parse(row.GetString(0)), row.GetInt64(1) > 0),
            cancellationToken,
            ("after", after?.Hex ?? ""),
            ("limit", limit)
        );

    public async Task<CopyState?> CheckSharedAsync(
        ArtifactId id,
        CancellationToken cancellationToken
    ) => _shared is null ? null : await CheckAsync(_shared, id, cancellationToken);

    public Task<CopyState> CheckLocalAsync(ArtifactId id, CancellationToken cancellationToken) =>
        CheckAsync(local, id, cancellationToken);

    public async Task<bool> RepairAsync(ArtifactId id, CancellationToken cancellationToken)
    {
        try
        {
            if (await CheckLocalAsync(id, cancellationToken) is not CopyState.Intact)
            {
                using var fetched = await ((ILocalArtifacts)store).AcquireAsync(
                    id,
                    cancellationToken
                );
                return true;
            }
            if (_shared is null)
                return true;

            await using (var intact = await local.OpenReadAsync(id, null, cancellationToken))
                await store.PutAsync(intact, cancellationToken);
            return await CheckAsync(_shared, id, cancellationToken) is CopyState.Intact;
        }
        catch (Exception error)
            when (error is ArtifactCorruptException or ArtifactNotFoundException)
        {
            return false;
        }
    }

    private static async Task<CopyState> CheckAsync(
        IArtifactStore place,
        ArtifactId id,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await using var content = await place.OpenReadAsync(id, null, cancellationToken);
            await content.CopyToAsync(Stream.Null, BufferBytes, cancellationToken);
            return CopyState.Intact;
        }
        catch (ArtifactNotFoundException)
        {
            return CopyState.Missing;
        }
        catch (ArtifactCorruptException)
        {
            return CopyState.Damaged;
        }
    }
}
