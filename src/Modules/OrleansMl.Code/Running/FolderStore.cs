using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Code.Running;

/// <summary>Copies the files of an attempt's folder to the artifact store. A file that has not changed is stored only once.</summary>
internal sealed class FolderStore(CodeSession session, IArtifactStore store, int maxFiles)
{
    private const long MaxBufferedBytes = 64 << 20;
    private const int BufferBytes = 64 << 10;

    private readonly Dictionary<AttemptFile, WorkFile> _stored = [];
    private readonly HashSet<string> _reportedLinks = [];

    /// <summary>Lists a folder's files in the order of their paths, and reports each symbolic link once in the log.</summary>
    /// <exception cref="IOException">The folder has too many files, or was removed.</exception>
    public List<AttemptFile> List(string folder)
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
    /// <param name="folder">The folder.</param>
    /// <param name="prefix">The prefix of the names.</param>
    /// <param name="isUnchanged">Called once all files have been read; null if the code has ended.</param>
    /// <returns>Null if the folder changed while it was read.</returns>
    public async Task<IReadOnlyList<WorkFile>?> StoreAsync(
        string folder,
        List<AttemptFile> entries,
        string prefix,
        Func<bool>? isUnchanged,
        CancellationToken cancellationToken
    )
    {
        // A file that disappears loses its artifact, so it must be stored again if it returns.
        foreach (var gone in _stored.Keys.Except(entries).ToList())
            _stored.Remove(gone);

        var changed = entries.FindAll(entry => !_stored.ContainsKey(entry));
        Dictionary<AttemptFile, Stream> copies = [];
        try
        {
            // Files that may still change are copied first, so that the code need not pause for the upload.
            var fitsInMemory = changed.Sum(entry => entry.Bytes) <= MaxBufferedBytes;
            foreach (var entry in isUnchanged is null ? [] : changed)
            {
                Stream copy = fitsInMemory ? new MemoryStream() : CreateStagingFile();
                copies[entry] = copy;
                await CopyAsync(entry, copy, cancellationToken);
            }
            if (isUnchanged?.Invoke() is false)
                return null;

            foreach (var entry in changed)
            {
                await using var content = copies.GetValueOrDefault(entry)
                    ?? session.Folders.OpenRead(entry.Path);
                var stored = await store.PutAsync(content, cancellationToken);
                var name = prefix + Path.GetRelativePath(folder, entry.Path);
                _stored[entry] = new WorkFile
                {
                    Name = name,
                    Artifact = stored.Id,
                    Bytes = stored.Bytes,
                };
            }
            return entries.ConvertAll(entry => _stored[entry]);
        }
        finally
        {
            foreach (var copy in copies.Values)
                await copy.DisposeAsync();
        }
    }

    private FileStream CreateStagingFile() =>
        File.Create(
            Path.Combine(session.Folders.Root, Path.GetRandomFileName()),
            BufferBytes,
            FileOptions.DeleteOnClose
        );

    /// <summary>Copies at most the listed length, because the file may be growing.</summary>
    private async Task CopyAsync(
        AttemptFile entry,
        Stream copy,
        CancellationToken cancellationToken
    )
    {
        await using var file = session.Folders.OpenRead(entry.Path);
        var buffer = new byte[Math.Min(BufferBytes, entry.Bytes)];
        for (var left = entry.Bytes; left > 0; left -= buffer.Length)
        {
            var chunk = buffer.AsMemory(0, (int)Math.Min(left, buffer.Length));
            await file.ReadExactlyAsync(chunk, cancellationToken);
            await copy.WriteAsync(chunk, cancellationToken);
        }
        copy.Position = 0;
    }
}
