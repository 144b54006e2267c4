using System.Data.Common;
using System.Security.Cryptography;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Artifacts;

/// <summary>
/// Stores the references of dataset versions. An appended version contains all files of its predecessor, so a row per version and file
/// would grow quadratically. Instead, one row covers a range of consecutive versions. Rows of earlier releases have no range.
/// </summary>
/// <remarks>
/// During a series of appends, the ranges of the newest version's files are open: they end at the dataset's row in
/// <c>oml_reference_head</c>, so an append writes only what it changes. Every other change closes them first.
/// </remarks>
internal sealed class DatasetReferenceRanges(Database database)
{
    /// <summary>A SQL expression for the last version of a reference's range; null if it has no range.</summary>
    public const string LastVersion =
        $"CASE WHEN {IsOpen} THEN (SELECT version FROM oml_reference_head WHERE prefix = rtrim(owner, '0123456789')) ELSE last_version END";

    private const string IsOpen = "first_version IS NOT NULL AND last_version IS NULL";

    private const string OfDataset = "owner >= @prefix AND owner < @end";

    private const string Covered =
        $"SELECT artifact FROM oml_artifact_reference WHERE {OfDataset} AND (owner = @owner OR @version BETWEEN first_version AND last_version)";

    private const string CloseAll = $"""
        UPDATE oml_artifact_reference SET last_version = (SELECT version FROM oml_reference_head WHERE prefix = @prefix)
        WHERE {OfDataset} AND {IsOpen};
        DELETE FROM oml_reference_head WHERE prefix = @prefix
        """;

    // The hash fails to match if the head stems from a commit that was never completed.
    private const string AdvanceHead =
        "UPDATE oml_reference_head SET version = @version, files_hash = @hash WHERE prefix = @prefix AND version = @version - 1 AND files_hash = @previous";

    private string IsListed => database.InJsonArray("artifact", "@artifacts");

    private string WithListed =>
        $"WITH listed (owner, artifact) AS ({database.SelectFromJsonArray("@owner", "@artifacts")})";

    private string AddClosed =>
        $"""
            {CloseAll};
            UPDATE oml_artifact_reference SET last_version = @version
            WHERE {OfDataset} AND last_version = @version - 1 AND {IsListed} AND artifact NOT IN ({Covered});
            {WithListed}
            INSERT INTO oml_artifact_reference (owner, artifact, first_version, last_version)
            SELECT DISTINCT owner, artifact, @version, @version FROM listed WHERE artifact NOT IN ({Covered})
            """;

    private string OpenIfNewest =>
        $"""
            INSERT INTO oml_reference_head (prefix, version, files_hash) SELECT @prefix, @version, @hash
            WHERE NOT EXISTS (SELECT 1 FROM oml_artifact_reference WHERE {OfDataset} AND last_version > @version);
            UPDATE oml_artifact_reference SET first_version = coalesce(first_version, @version), last_version = NULL
            WHERE {OfDataset} AND (last_version = @version OR owner = @owner) AND {IsListed}
            AND EXISTS (SELECT 1 FROM oml_reference_head WHERE prefix = @prefix)
            """;

    private string AddOpen =>
        $"{WithListed} INSERT INTO oml_artifact_reference (owner, artifact, first_version) SELECT owner, artifact, @version FROM listed";

    private string CloseListed =>
        $"UPDATE oml_artifact_reference SET last_version = @version - 1 WHERE {OfDataset} AND {IsOpen} AND {IsListed}";

    /// <summary>Extends the ranges that end just before a version, and starts ranges for its other files.</summary>
    public Task AddAsync(
        string prefix,
        int version,
        IReadOnlyCollection<ArtifactId> artifacts,
        CancellationToken cancellationToken
    ) =>
        ChangeAsync(
            prefix,
            version,
            change => change.RunAsync(AddClosed, Listing(artifacts)),
            cancellationToken
        );

    /// <summary>Adds the newest version, and leaves the ranges of its files open.</summary>
    public Task AddNextAsync(
        string prefix,
        int version,
        IReadOnlyCollection<ArtifactId> artifacts,
        IReadOnlyCollection<ArtifactId> previous,
        CancellationToken cancellationToken
    )
    {
        var hash = ("hash", HashOf(artifacts));
        var previousHash = ("previous", HashOf(previous));
        var dropped = previous.ToHashSet();
        var added = artifacts.Where(artifact => !dropped.Contains(artifact)).ToHashSet();
        dropped.ExceptWith(artifacts);

        return ChangeAsync(
            prefix,
            version,
            async change =>
            {
                if (await change.RunAsync(AdvanceHead, hash, previousHash) == 0)
                    return await change.RunAsync(
                        $"{AddClosed}; {OpenIfNewest}",
                        Listing(artifacts),
                        hash
                    );

                if (dropped.Count > 0)
                    await change.RunAsync(CloseListed, Listing(dropped));
                return await change.RunAsync(AddOpen, Listing(added));
            },
            cancellationToken
        );
    }

    /// <summary>Cuts a version out of the ranges of some files, or of all files if <paramref name="artifacts"/> is null.</summary>
    public Task RemoveAsync(
        string prefix,
        int version,
        IReadOnlyCollection<ArtifactId>? artifacts,
        CancellationToken cancellationToken
    )
    {
        var selected = artifacts is null ? OfDataset : $"{OfDataset} AND {IsListed}";
        var sql = $"""
            {CloseAll};
            INSERT INTO oml_artifact_reference (owner, artifact, first_version, last_version)
            SELECT @next, artifact, @version + 1, last_version FROM oml_artifact_reference
            WHERE {selected} AND first_version <= @version AND last_version > @version;
            DELETE FROM oml_artifact_reference WHERE {selected} AND owner = @owner;
            UPDATE oml_artifact_reference SET last_version = @version - 1
            WHERE {selected} AND first_version < @version AND last_version >= @version
            """;
        return ChangeAsync(
            prefix,
            version,
            change => change.RunAsync(sql, Listing(artifacts ?? [])),
            cancellationToken
        );
    }

    private static (string, object?) Listing(IEnumerable<ArtifactId> artifacts) =>
        ("artifacts", SqlArtifactReferences.ToJson(artifacts));

    private static string HashOf(IReadOnlyCollection<ArtifactId> artifacts)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var artifact in artifacts)
            hash.AppendData(Convert.FromHexString(artifact.Hex));
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    private Task<int> ChangeAsync(
        string prefix,
        int version,
        Func<Change, Task<int>> apply,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "change artifact references",
            async (connection, token) =>
            {
                await database.LockNameAsync(connection, prefix, token);
                return await apply(new(connection, prefix, version, token));
            },
            cancellationToken
        );

    /// <summary>A transaction that changes the references of one version.</summary>
    private sealed class Change(
        DbConnection connection,
        string prefix,
        int version,
        CancellationToken cancellationToken
    )
    {
        public Task<int> RunAsync(string sql, params (string, object?)[] parameters) =>
            connection.RunAsync(
                sql,
                cancellationToken,
                [
                    ("prefix", prefix),
                    ("end", $"{prefix}~"),
                    ("version", version),
                    ("owner", Invariant($"{prefix}{version}")),
                    ("next", Invariant($"{prefix}{version + 1}")),
                    .. parameters,
                ]
            );
    }
}
