using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Storage.Artifacts;

/// <summary>An artifact that is written to local disk, hashed and flushed, but not yet committed. Disposing it without a commit deletes it.</summary>
internal sealed class StagedArtifact(
    LocalArtifactStore store,
    string path,
    FileStream file,
    ArtifactId id,
    long bytes
) : IDisposable
{
    private bool _ended;

    public ArtifactId Id { get; } = id;

    public long Bytes { get; } = bytes;

    /// <summary>Returns a seekable stream positioned at the start.</summary>
    public Stream OpenRead()
    {
        file.Position = 0;
        return new UnownedStream(file);
    }

    /// <summary>Durably commits the artifact under its ID.</summary>
    public ArtifactInfo Commit()
    {
        var info = store.Commit(path, file, Id, Bytes);
        _ended = true;
        file.Dispose();
        return info;
    }

    public void Dispose()
    {
        if (_ended)
            return;
        _ended = true;
        file.Dispose();
        File.Delete(path);
    }
}
