using System.Text.Json;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Artifacts;

/// <inheritdoc/>
internal sealed class SqlArtifactReferences(Database database) : IArtifactReferences
{
    /// <summary>Artifacts a statement; a larger set takes several, in one transaction.</summary>
    private const int BatchSize = 1000;

    public Task AddAsync(
        string owner,
        IReadOnlyCollection<ArtifactId> artifacts,
        CancellationToken cancellationToken
    ) =>
        ForEachBatchAsync(
            "add artifact references",
            $"INSERT INTO oml_artifact_reference (owner, artifact) {database.SelectFromJsonArray("@owner", "@artifacts")} ON CONFLICT DO NOTHING",
            owner,
            artifacts,
            cancellationToken
        );

    public Task RemoveAsync(
        string owner,
        IReadOnlyCollection<ArtifactId> artifacts,
        CancellationToken cancellationToken
    ) =>
        ForEachBatchAsync(
            "remove artifact references",
            $"DELETE FROM oml_artifact_reference WHERE owner = @owner AND {database.InJsonArray("artifact", "@artifacts")}",
            owner,
            artifacts,
            cancellationToken
        );

    public Task ReleaseAsync(string owner, CancellationToken cancellationToken) =>
        database.RunGroupedAsync(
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
                $"SELECT DISTINCT artifact FROM oml_artifact_reference WHERE {database.InJsonArray("artifact", "@artifacts")}",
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
        await database.QueryAsync(
            "read artifact references",
            "SELECT owner FROM oml_artifact_reference WHERE artifact = @artifact",
            row => row.GetString(0),
            cancellationToken,
            ("artifact", artifact.Hex)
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

    private static string ToJson(IEnumerable<ArtifactId> artifacts) =>
        JsonSerializer.Serialize(artifacts.Select(id => id.Hex));
}
