using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Artifacts;

/// <summary>
/// Stores the references of dataset versions. An appended version contains all files of its predecessor, so a row per version and file
/// would grow quadratically. Instead, one row covers a range of consecutive versions. Rows of earlier releases have no range.
/// </summary>
internal sealed class DatasetReferenceRanges(Database database)
{
    private const string OfDataset = "owner >= @prefix AND owner < @end";

    private const string Covered =
        $"SELECT artifact FROM oml_artifact_reference WHERE {OfDataset} AND (owner = @owner OR @version BETWEEN first_version AND last_version)";

    private string IsListed => database.InJsonArray("artifact", "@artifacts");

    /// <summary>Extends the ranges that end just before a version, and starts ranges for its other files.</summary>
    public Task AddAsync(
        string prefix,
        int version,
        string artifacts,
        CancellationToken cancellationToken
    ) =>
        RunAsync(
            $"""
            UPDATE oml_artifact_reference SET last_version = @version
            WHERE {OfDataset} AND last_version = @version - 1 AND {IsListed} AND artifact NOT IN ({Covered});
            WITH listed (owner, artifact) AS ({database.SelectFromJsonArray(
                "@owner",
                "@artifacts"
            )})
            INSERT INTO oml_artifact_reference (owner, artifact, first_version, last_version)
            SELECT DISTINCT owner, artifact, @version, @version FROM listed WHERE artifact NOT IN ({Covered})
            """,
            prefix,
            version,
            artifacts,
            cancellationToken
        );

    /// <summary>Cuts a version out of the ranges of some files, or of all files if <paramref name="artifacts"/> is null.</summary>
    public Task RemoveAsync(
        string prefix,
        int version,
        string? artifacts,
        CancellationToken cancellationToken
    )
    {
        var selected = artifacts is null ? OfDataset : $"{OfDataset} AND {IsListed}";
        return RunAsync(
            $"""
            INSERT INTO oml_artifact_reference (owner, artifact, first_version, last_version)
            SELECT @next, artifact, @version + 1, last_version FROM oml_artifact_reference
            WHERE {selected} AND first_version <= @version AND last_version > @version;
            DELETE FROM oml_artifact_reference WHERE {selected} AND owner = @owner;
            UPDATE oml_artifact_reference SET last_version = @version - 1
            WHERE {selected} AND first_version < @version AND last_version >= @version
            """,
            prefix,
            version,
            artifacts,
            cancellationToken
        );
    }

    private Task<int> RunAsync(
        string sql,
        string prefix,
        int version,
        string? artifacts,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "change artifact references",
            async (connection, token) =>
            {
                await database.LockNameAsync(connection, prefix, token);
                return await connection.RunAsync(
                    sql,
                    token,
                    ("prefix", prefix),
                    ("end", $"{prefix}~"),
                    ("version", version),
                    ("owner", Invariant($"{prefix}{version}")),
                    ("next", Invariant($"{prefix}{version + 1}")),
                    ("artifacts", artifacts)
                );
            },
            cancellationToken
        );
}
