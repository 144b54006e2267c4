using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Platform;

namespace OrleansMl.Storage.Artifacts;

/// <summary>
/// Tracks leases on local artifact files. All renames and deletes happen here under one lock, so a leased file is never removed and a file just
/// stored again is never expired. Thread-safe.
/// </summary>
internal sealed class LocalArtifactLeases
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ArtifactId, int> _held = [];
    private readonly HashSet<ArtifactId> _pendingDeletion = [];
    private readonly HashSet<ArtifactId> _verified = [];

    /// <summary>Checks whether an artifact was deleted while leased, and so is visible only to its lease holders.</summary>
    public bool IsPendingDeletion(ArtifactId id)
    {
        lock (_lock)
            return _pendingDeletion.Contains(id);
    }

    /// <summary>Checks whether this process has verified the file's hash.</summary>
    public bool IsVerified(ArtifactId id)
    {
        lock (_lock)
            return _verified.Contains(id);
    }

    public bool IsHeld(ArtifactId id)
    {
        lock (_lock)
            return _held.ContainsKey(id);
    }

    public void Verified(ArtifactId id)
    {
        lock (_lock)
            _verified.Add(id);
    }

    /// <summary>Clears the file's verified flag.</summary>
    public void Suspect(ArtifactId id)
    {
        lock (_lock)
            _verified.Remove(id);
    }

    /// <summary>Leases a file, or returns null if it does not exist.</summary>
    public IArtifactLease? Acquire(ArtifactId id, string path)
    {
        lock (_lock)
        {
            if (_pendingDeletion.Contains(id) || !File.Exists(path))
                return null;
            _held[id] = _held.GetValueOrDefault(id) + 1;
            return new Lease(this, id, path);
        }
    }

    public void Move(ArtifactId id, string from, string to)
    {
        // Windows cannot replace a file that is being read, so an intact copy stays, as does one that a concurrent writer commits first.
        var keepsCopy =
            !HostPlatform.HasLinuxFacilities
            && (!File.Exists(to) || ArtifactFiles.IsIntact(id, to));
        lock (_lock)
        {
            if (keepsCopy && File.Exists(to))
            {
                File.SetLastWriteTimeUtc(to, File.GetLastWriteTimeUtc(from));
                File.Delete(from);
            }
            else
            {
                File.Move(from, to, overwrite: true);
            }

            _pendingDeletion.Remove(id);
            _verified.Add(id);
        }
    }

    /// <summary>Deletes a file now or when its last lease ends. Returns false if it does not exist.</summary>
    public bool Delete(ArtifactId id, string path)
    {
        lock (_lock)
        {
            if (_pendingDeletion.Contains(id) || !File.Exists(path))
                return false;
            if (_held.ContainsKey(id))
                _pendingDeletion.Add(id);
            else
                Remove(id, path);
            return true;
        }
    }

    /// <summary>Deletes an unleased file stored before the given time.</summary>
    public bool DeleteUnheld(ArtifactId id, string path, DateTimeOffset storedBefore)
    {
        lock (_lock)
        {
            if (
                _held.ContainsKey(id)
                || !File.Exists(path)
                || File.GetLastWriteTimeUtc(path) >= storedBefore.UtcDateTime
            )
                return false;
            return TryRemove(id, path);
        }
    }

    /// <summary>Updates a file's timestamp if it exists.</summary>
    public void Touch(string path, DateTimeOffset now)
    {
        lock (_lock)
        {
            if (File.Exists(path))
                File.SetLastWriteTimeUtc(path, now.UtcDateTime);
        }
    }

    private void Release(ArtifactId id, string path)
    {
        lock (_lock)
        {
            if (--_held[id] > 0)
                return;
            _held.Remove(id);
            if (_pendingDeletion.Remove(id))
                TryRemove(id, path);
        }
    }

    // A file that is still in use stays listed, so the next collection deletes it.
    private bool TryRemove(ArtifactId id, string path)
    {
        try
        {
            Remove(id, path);
            return true;
        }
        catch (Exception e) when (ArtifactFiles.IsInUse(e))
        {
            return false;
        }
    }

    private void Remove(ArtifactId id, string path)
    {
        _verified.Remove(id);
        File.Delete(path);
    }

    private sealed class Lease(LocalArtifactLeases leases, ArtifactId id, string path)
        : IArtifactLease
    {
        public Stream OpenRead() => ArtifactFiles.OpenRead(Path);

        private int _released;

        public string Path => path;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _released, 1) == 0)
                leases.Release(id, path);
        }
    }
}
