using System.Data.Common;
using System.Security.Cryptography;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Artifacts;

/// <inheritdoc/>
internal sealed class SqlTrackedFiles(Database database) : ITrackedFiles
{
    private const string InFolder = "root = @root AND path >= @first AND path < @last";

    public Task PutAsync(
        FileRoot root,
        string namePrefix,
        IReadOnlyCollection<TrackedFile> files,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "index files",
            async (connection, token) =>
            {
                foreach (var file in files)
                {
                    await RequireNoClashAsync(connection, root, file.Path, token);
                    await PutAsync(connection, root, namePrefix, file, token);
                }
                return 0;
            },
            cancellationToken
        );

    public async Task<TrackedFile?> FindAsync(
        FileRoot root,
        string path,
        CancellationToken cancellationToken
    ) =>
        (
            await database.QueryAsync(
                "find a file",
                "SELECT path, artifact, bytes FROM oml_tracked_file WHERE root = @root AND path = @path",
                ReadFile,
                cancellationToken,
                ("root", root.Key),
                ("path", path)
            )
        ).SingleOrDefault();

    public async Task<IReadOnlyList<FolderEntry>> ListAsync(
        FileRoot root,
        string folder,
        CancellationToken cancellationToken
    )
    {
        // A subfolder's name keeps its slash.
        var name = $"coalesce(nullif({database.SubstringThrough("rest", '/')}, ''), rest)";
        var entries = await database.QueryAsync(
            "list files",
            $"""
            SELECT {name}, max(bytes)
            FROM (SELECT substr(path, length(@first) + 1) AS rest, bytes FROM oml_tracked_file WHERE {InFolder}) AS files
            GROUP BY 1 ORDER BY 1 LIMIT {ITrackedFiles.MaxListed + 1}
            """,
            row =>
                row.GetString(0) is [.. var subfolder, '/']
                    ? new FolderEntry(subfolder, null)
                    : new FolderEntry(row.GetString(0), row.GetInt64(1)),
            cancellationToken,
            Folder(root, folder)
        );
        return WithinLimit(entries, folder);
    }

    public async Task<IReadOnlyList<TrackedFile>> ListAllAsync(
        FileRoot root,
        string folder,
        CancellationToken cancellationToken
    ) =>
        WithinLimit(
            await database.QueryAsync(
                "list files",
                $"SELECT substr(path, length(@first) + 1), artifact, bytes FROM oml_tracked_file WHERE {InFolder} ORDER BY path LIMIT {ITrackedFiles.MaxListed + 1}",
                ReadFile,
                cancellationToken,
                Folder(root, folder)
            ),
            folder
        );

    public Task DeleteAsync(FileRoot root, string path, CancellationToken cancellationToken) =>
        database.TransactAsync(
            "delete files",
            async (connection, token) =>
            {
                var owners = await connection.QueryAsync(
                    $"DELETE FROM oml_tracked_file WHERE ({InFolder}) OR (root = @root AND path = @path) RETURNING owner",
                    row => row.GetString(0),
                    token,
                    [.. Folder(root, path), ("path", path)]
                );
                return await connection.RunAsync(
                    $"DELETE FROM oml_artifact_reference WHERE {database.InJsonArray("owner", "@owners")}",
                    token,
                    ("owners", DatabaseText.Json(owners))
                );
            },
            cancellationToken
        );

    // Each file is its own owner, so the lock on its row orders all changes to its reference.
    private static async Task PutAsync(
        DbConnection connection,
        FileRoot root,
        string namePrefix,
        TrackedFile file,
        CancellationToken cancellationToken
    )
    {
        var digest = SHA256.HashData(Encoding.UTF8.GetBytes($"{root.Key}\n{file.Path}"));
        var owner = await connection.ScalarAsync(
            """
            INSERT INTO oml_tracked_file (root, path, artifact, bytes, owner) VALUES (@root, @path, @artifact, @bytes, @owner)
            ON CONFLICT (root, path) DO UPDATE SET artifact = excluded.artifact, bytes = excluded.bytes
            RETURNING owner
            """,
            cancellationToken,
            ("root", root.Key),
            ("path", file.Path),
            ("artifact", file.Artifact.Hex),
            ("bytes", file.Bytes),
            ("owner", ITrackedFiles.OwnerPrefix + namePrefix + Convert.ToHexStringLower(digest))
        );
        await connection.RunAsync(
            """
            DELETE FROM oml_artifact_reference WHERE owner = @owner;
            INSERT INTO oml_artifact_reference (owner, artifact) VALUES (@owner, @artifact)
            """,
            cancellationToken,
            ("owner", owner),
            ("artifact", file.Artifact.Hex)
        );
    }

    private async Task RequireNoClashAsync(
        DbConnection connection,
        FileRoot root,
        string path,
        CancellationToken cancellationToken
    )
    {
        var parents = Enumerable
            .Range(0, path.Length)
            .Where(i => path[i] == '/')
            .Select(i => path[..i]);
        var other = await connection.ScalarAsync(
            $"""
            SELECT path FROM oml_tracked_file WHERE root = @root AND {database.InJsonArray(
                "path",
                "@parents"
            )}
            UNION ALL SELECT path FROM oml_tracked_file WHERE {InFolder}
            LIMIT 1
            """,
            cancellationToken,
            [.. Folder(root, path), ("parents", DatabaseText.Json(parents))]
        );
        if (other is not null)
            throw new InvalidInputException(
                $"Cannot store '{path}' because the file '{other}' exists, and a name cannot be both a file and a folder. Choose another path."
            );
    }

    // '0' is the character after '/'.
    private static (string, object?)[] Folder(FileRoot root, string folder) =>
        folder.Length == 0
            ? [("root", root.Key), ("first", ""), ("last", "\U0010FFFF\U0010FFFF")]
            : [("root", root.Key), ("first", $"{folder}/"), ("last", $"{folder}0")];

    private static TrackedFile ReadFile(DbDataReader row) =>
        new(row.GetString(0), ArtifactId.Parse(row.GetString(1)), row.GetInt64(2));

    private static List<T> WithinLimit<T>(List<T> entries, string folder) =>
        entries.Count <= ITrackedFiles.MaxListed
            ? entries
            : throw new InvalidInputException(
                Invariant(
                    $"The folder '{folder}' has more than {ITrackedFiles.MaxListed:N0} entries, the most that can be listed. Spread the files over several folders."
                )
            );
}
