using System.Data.Common;
using System.Text.Json;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Artifacts;

/// <inheritdoc/>
internal sealed class SqlArtifactReferences(Database database, PendingArtifacts pending)
    : IArtifactReferences
{
    /// <summary>Artifacts per statement. Larger sets use several statements in one transaction.</summary>
    private const int BatchSize = 1000;

    private const string SelectRows =
        $"SELECT owner, artifact, {DatasetReferenceRanges.LastVersion} FROM oml_artifact_reference";

    private readonly DatasetReferenceRanges _ranges = new(database);

    public async Task AddAsync(
        string owner,
        IReadOnlyCollection<ArtifactId> artifacts,
        CancellationToken cancellationToken
    )
    {
        if (ArtifactReference.ParseDatasetVersion(owner) is var (prefix, version))
            await _ranges.AddAsync(prefix, version, artifacts, cancellationToken);
        else
            await ForEachBatchAsync(
                "add artifact references",
                $"INSERT INTO oml_artifact_reference (owner, artifact) {database.SelectFromJsonArray("@owner", "@artifacts")} ON CONFLICT DO NOTHING",
                owner,
                artifacts,
                cancellationToken
            );

        pending.MarkReferenced(artifacts);
    }

    public async Task AddNextVersionAsync(
        string owner,
        IReadOnlyCollection<ArtifactId> artifacts,
        IReadOnlyCollection<ArtifactId> previous,
        CancellationToken cancellationToken
    )
    {
        var (prefix, version) = ArtifactReference.ParseDatasetVersion(owner)
            ?? throw new ArgumentException(
                $"Expected a dataset version, got '{owner}'.",
                nameof(owner)
            );
        await _ranges.AddNextAsync(prefix, version, artifacts, previous, cancellationToken);
        pending.MarkReferenced(artifacts);

        // Small appends would otherwise grow SQLite's log to 4 MiB. A lower limit for all writes would slow down bulk inserts.
        await database.CheckpointAsync(cancellationToken);
    }

    public Task RemoveAsync(
        string owner,
        IReadOnlyCollection<ArtifactId> artifacts,
        CancellationToken cancellationToken
    ) =>
        ArtifactReference.ParseDatasetVersion(owner) is var (prefix, version)
            ? _ranges.RemoveAsync(prefix, version, artifacts, cancellationToken)
            : ForEachBatchAsync(
                "remove artifact references",
                $"DELETE FROM oml_artifact_reference WHERE owner = @owner AND {database.InJsonArray("artifact", "@artifacts")}",
                owner,
                artifacts,
                cancellationToken
            );

    public Task ReleaseAsync(string owner, CancellationToken cancellationToken) =>
        ArtifactReference.ParseDatasetVersion(owner) is var (prefix, version)
            ? _ranges.RemoveAsync(prefix, version, artifacts: null, cancellationToken)
            : database.RunGroupedAsync(
                "release artifact references",
                "DELETE FROM oml_artifact_reference WHERE owner = @owner",
                cancellationToken,
                ("owner", owner)
            );

    public async Task<IReadOnlySet<ArtifactId>> FindUnreferencedAsync(
        IReadOnlyCollection<ArtifactId> artifacts,
        CancellationToken cancellationToken
    )
    {
        var unreferenced = artifacts.ToHashSet();
        foreach (var batch in artifacts.Chunk(BatchSize))
        {
            var referenced = await database.QueryAsync(
                "read artifact references",
                $"""
                SELECT artifact FROM oml_artifact_reference WHERE {database.InJsonArray(
                    "artifact",
                    "@artifacts"
                )}
                UNION SELECT p.part FROM oml_artifact_part p WHERE {database.InJsonArray(
                    "p.part",
                    "@artifacts"
                )}
                AND EXISTS (SELECT 1 FROM oml_artifact_reference r WHERE r.artifact = p.artifact)
                """,
                row => ArtifactId.Parse(row.GetString(0)),
                cancellationToken,
                ("artifacts", ToJson(batch))
            );
            unreferenced.ExceptWith(referenced);
        }
        return unreferenced;
    }

    public async Task<IReadOnlyList<(string Owner, ArtifactId Artifact)>> ListAsync(
        string ownerPrefix,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "list artifact references",
            "SELECT DISTINCT rtrim(owner, '0123456789'), artifact FROM oml_artifact_reference WHERE owner >= @first AND owner < @last",
            row => (row.GetString(0), ArtifactId.Parse(row.GetString(1))),
            cancellationToken,
            ("first", ownerPrefix),
            ("last", $"{ownerPrefix}~")
        );

    public async Task<IReadOnlyList<string>> FindOwnersAsync(
        ArtifactId artifact,
        CancellationToken cancellationToken
    ) =>
        [
            .. (await ReadAsync([artifact], cancellationToken)).SelectMany(reference =>
                reference.GetOwners()
            ),
        ];

    public async Task<IReadOnlyList<ArtifactReference>> ReadAsync(
        string ownerPrefix,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "list artifact references",
            $"{SelectRows} WHERE owner >= @first AND owner < @last",
            ReadRow,
            cancellationToken,
            ("first", ownerPrefix),
            ("last", $"{ownerPrefix}~")
        );

    public async Task<IReadOnlyList<ArtifactReference>> ReadAsync(
        IReadOnlyCollection<ArtifactId> artifacts,
        CancellationToken cancellationToken
    )
    {
        List<ArtifactReference> found = [];
        foreach (var batch in artifacts.Chunk(BatchSize))
            found.AddRange(
                await database.QueryAsync(
                    "read artifact references",
                    $"""
                    {SelectRows} WHERE {database.InJsonArray("artifact", "@artifacts")}
                    UNION SELECT r.owner, p.part, {DatasetReferenceRanges.LastVersion} FROM oml_artifact_part p
                    JOIN oml_artifact_reference r ON r.artifact = p.artifact WHERE {database.InJsonArray(
                        "p.part",
                        "@artifacts"
                    )}
                    """,
                    ReadRow,
                    cancellationToken,
                    ("artifacts", ToJson(batch))
                )
            );
        return found;
    }

    private static ArtifactReference ReadRow(DbDataReader row) =>
        new(
            row.GetString(0),
            ArtifactId.Parse(row.GetString(1)),
            row.IsDBNull(2) ? null : row.GetInt32(2)
        );

    private async Task ForEachBatchAsync(
        string what,
        string sql,
        string owner,
        IReadOnlyCollection<ArtifactId> artifacts,
        CancellationToken cancellationToken
    )
    {
        if (artifacts.Count == 0)
            return;

        await database.TransactAsync(
            what,
            async (connection, token) =>
            {
                foreach (var batch in artifacts.Chunk(BatchSize))
                {
                    await connection.RunAsync(
                        sql,
                        token,
                        ("owner", owner),
                        ("artifacts", ToJson(batch))
                    );
                }
                return 0;
            },
            cancellationToken
        );
    }

    internal static string ToJson(IEnumerable<ArtifactId> artifacts) =>
        JsonSerializer.Serialize(artifacts.Select(id => id.Hex));
}
