using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Storage.Artifacts.Splitting;

/// <summary>Assembles split artifacts into temporary files, which concurrent readers share and the last one deletes. Thread-safe.</summary>
internal sealed class AssembledFiles(IArtifactStore parts, LocalArtifactStore local)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ArtifactId, Entry> _entries = [];

    public async Task<IArtifactLease> AcquireAsync(
        IArtifactAssembly assembly,
        CancellationToken cancellationToken
    )
    {
        Entry? entry;
        lock (_lock)
        {
            if (!_entries.TryGetValue(assembly.Id, out entry))
            {
                entry = new(
                    assembly.Id,
                    Task.Run(() => AssembleAsync(assembly), CancellationToken.None)
                );
                _entries[assembly.Id] = entry;
            }
            entry.Readers++;
        }

        try
        {
            return new Lease(this, entry, (await entry.File.WaitAsync(cancellationToken)).Name);
        }
        catch
        {
            Release(entry);
            throw;
        }
    }

    // No single reader can cancel this. The returned handle keeps another process's sweep of crash leftovers away from the file.
    private async Task<FileStream> AssembleAsync(IArtifactAssembly assembly)
    {
        var path = local.CreateTemporaryPath();
        try
        {
            await using (var target = File.Create(path))
                await assembly.AssembleAsync(
                    part => parts.OpenReadAsync(part, range: null, CancellationToken.None),
                    target,
                    CancellationToken.None
                );
            return ArtifactFiles.OpenRead(path);
        }
        catch
        {
            File.Delete(path);
            throw;
        }
    }

    private void Release(Entry entry)
    {
        lock (_lock)
        {
            if (--entry.Readers > 0)
                return;
            _entries.Remove(entry.Id);
        }

        // Not awaited: a file that cannot be deleted now, as on Windows while it is mapped, is swept at the next start.
        _ = entry.File.ContinueWith(
            Delete,
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously
                | TaskContinuationOptions.OnlyOnRanToCompletion,
            TaskScheduler.Default
        );

        static void Delete(Task<FileStream> assembled)
        {
            using var file = assembled.GetAwaiter().GetResult();
            File.Delete(file.Name);
        }
    }

    private sealed record Entry(ArtifactId Id, Task<FileStream> File)
    {
        public int Readers { get; set; }
    }

    private sealed class Lease(AssembledFiles owner, Entry entry, string path) : IArtifactLease
    {
        private int _released;

        public string Path => path;

        public Stream OpenRead() => ArtifactFiles.OpenRead(path);

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _released, 1) == 0)
                owner.Release(entry);
        }
    }
}
