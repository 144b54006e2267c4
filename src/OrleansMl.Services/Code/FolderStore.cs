using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Services.Code;

/// <summary>Copies the files of an attempt's folder to the artifact store. A file that has not changed is stored only once.</summary>
internal sealed class FolderStore(CodeSession session, IArtifactStore store, int maxFiles)
{
    private readonly Dictionary<string, (FolderEntry Entry, WorkFile File)> _stored = [];
    private readonly HashSet<string> _reportedLinks = [];

    /// <summary>Lists a folder's files in the order of their paths, and reports each symbolic link once in the log.</summary>
    /// <exception cref="IOException">The folder has too many files, or was removed.</exception>
    public List<FolderEntry> List(string folder)
    {
        var name = Path.GetFileName(folder);
        var entries = CodeFolders.List(folder).Take(maxFiles + 1).ToList();
        if (entries.Count > maxFiles)
            throw new IOException(
                $"The {name} folder has more than {maxFiles:#,0} files (Code:MaxFiles). Pack them into an archive."
            );

        foreach (
            var link in entries.Where(entry => entry.IsLink && _reportedLinks.Count < maxFiles)
        )
        {
            if (_reportedLinks.Add(link.Path))
                session.Log.Note(
                    $"{name}/{Path.GetRelativePath(folder, link.Path)} is a symbolic link and is not stored."
                );
        }
        return
        [
            .. entries
                .Where(entry => !entry.IsLink)
                .OrderBy(entry => entry.Path, StringComparer.Ordinal),
        ];
    }

    /// <summary>Stores listed files, and names them by a prefix and their paths within the folder.</summary>
    public async Task<IReadOnlyList<WorkFile>> StoreAsync(
        string folder,
        List<FolderEntry> entries,
        string prefix,
        CancellationToken cancellationToken
    )
    {
        List<WorkFile> files = [];
        foreach (var entry in entries)
        {
            if (!_stored.TryGetValue(entry.Path, out var known) || known.Entry != entry)
            {
                await using var content = session.Folders.OpenRead(entry.Path);
                var stored = await store.PutAsync(content, cancellationToken);
                var name = prefix + Path.GetRelativePath(folder, entry.Path);
                known = (
                    entry,
                    new WorkFile
                    {
                        Name = name,
                        Artifact = stored.Id,
                        Bytes = stored.Bytes,
                    }
                );
                _stored[entry.Path] = known;
            }
            files.Add(known.File);
        }

        // A file that disappears loses its artifact, so it must be stored again if it returns.
        foreach (var path in _stored.Keys.Except(entries.Select(entry => entry.Path)).ToList())
            _stored.Remove(path);
        return files;
    }
}
