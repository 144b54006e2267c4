using System.Buffers;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Artifacts;

/// <summary>
/// Stores artifacts as <c>objects/ab/abcd…</c>. Files are written in <c>staging/</c> on the same file system, flushed and renamed, so partial
/// files are never visible. The modification time is the time of the last put. Thread-safe. The directory belongs to one process, although a
/// second does not harm files being written.
/// </summary>
internal sealed partial class LocalArtifactStore : IArtifactStore, ILocalArtifacts, IArtifactExpiry
{
    private const int BufferBytes = 1 << 20;

    // Linux caches writes of this size in huge pages, which cuts page faults when the file is mapped.
    private const int LargePage = 2 << 20;
    private const UnixFileMode ReadOnlyMode =
        UnixFileMode.UserRead | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private readonly string _objects;
    private readonly string _staging;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly LocalArtifactLeases _leases = new();

    public LocalArtifactStore(string path, TimeProvider time, ILogger<LocalArtifactStore> logger)
    {
        Root = Path.GetFullPath(path);
        _objects = Path.Combine(Root, "objects");
        _staging = Path.Combine(Root, "staging");
        _time = time;
        _logger = logger;
        Directory.CreateDirectory(_objects);
        Directory.CreateDirectory(_staging);
        SweepStaging();
    }

    public string Root { get; }

    /// <summary>Whether the cluster may have other silos whose artifacts this silo cannot fetch.</summary>
    public bool IsIsolated { get; init; }

    /// <summary>Records each file before it is stored, here or in the remote store behind this cache.</summary>
    public PendingArtifacts? Pending { get; init; }

    public async Task<ArtifactInfo> PutAsync(Stream content, CancellationToken cancellationToken)
    {
        using var staged = await StageAsync(content, cancellationToken);
        Pending?.Add(staged.Id);
        return staged.Commit();
    }

    /// <summary>Returns a free path whose file is deleted at the next start, unless it is open.</summary>
    public string CreateTemporaryPath() => Path.Combine(_staging, $"{Guid.NewGuid():N}.tmp");

    /// <summary>Writes a stream to a staging file and hashes it.</summary>
    public async Task<StagedArtifact> StageAsync(
        Stream content,
        CancellationToken cancellationToken
    )
    {
        var path = CreateTemporaryPath();
        long written = 0;
        // Exclusive access (an advisory lock on Unix) lets a sweep distinguish live files from crash leftovers.
        var file = Writing(() => new FileStream(path, StagingOptions()), 0);
        var download = content as ArtifactReadStream;
        var bytes = content.CanSeek ? content.Length : download?.Remaining;
        var buffer = ArrayPool<byte>.Shared.Rent(bytes >= LargePage ? LargePage : BufferBytes);
        try
        {
            // A download verifies its own hash.
            var known = download?.VerifiedId;
            using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

            // A download arrives in pieces that are smaller than a large page.
            var minimum = download is null ? 1 : buffer.Length;
            while (
                await content.ReadAtLeastAsync(
                    buffer,
                    minimum,
                    throwOnEndOfStream: false,
                    cancellationToken
                )
                    is > 0
                        and var read
            )
            {
                if (known is null)
                    hash.AppendData(buffer, 0, read);
                await WriteAsync(file, buffer.AsMemory(0, read), written, cancellationToken);
                written += read;
            }

            // Flushing megabytes takes long, and the thread pool of a silo with one core may have no other thread.
            if (written < BufferBytes)
                Flush();
            else
                await DedicatedThread.RunAsync(Flush, cancellationToken);
            return new StagedArtifact(
                this,
                path,
                file,
                known ?? ArtifactId.FromDigest(hash.GetHashAndReset()),
                written
            );
        }
        catch
        {
            await file.DisposeAsync();
            File.Delete(path);
            throw;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }

        void Flush() => Writing(() => Seal(file, path), written);
    }

    public Task<ArtifactInfo?> FindAsync(ArtifactId id, CancellationToken cancellationToken) =>
        Task.FromResult(Lookup(id));

    public Task<Stream> OpenReadAsync(
        ArtifactId id,
        ArtifactRange? range,
        CancellationToken cancellationToken
    ) => Task.FromResult<Stream>(OpenRead(id, range, null));

    /// <summary>Opens an artifact. The owned resource is disposed with the stream.</summary>
    public ArtifactReadStream OpenRead(ArtifactId id, ArtifactRange? range, IDisposable? owned)
    {
        var path = PathOf(id);
        if (_leases.IsPendingDeletion(id) || !File.Exists(path))
            throw NotFound(id);
        FileStream file;
        try
        {
            file = new FileStream(
                path,
                new FileStreamOptions
                {
                    Mode = FileMode.Open,
                    Access = FileAccess.Read,
                    Share = FileShare.Read | FileShare.Delete,
                    Options = FileOptions.SequentialScan | FileOptions.Asynchronous,
                    BufferSize = 0,
                }
            );
        }
        catch (FileNotFoundException)
        {
            throw NotFound(id);
        }
        var (offset, length) = ArtifactReadStream.Cut(range, file.Length);
        file.Position = offset;
        return new ArtifactReadStream(file, id, $"'{path}'", length, range is null, owned, () =>
            _leases.Suspect(id)
        );
    }

    public IAsyncEnumerable<ArtifactInfo> ListAsync(CancellationToken cancellationToken) =>
        Directory
            .EnumerateFiles(_objects, "*", SearchOption.AllDirectories)
            .Select(path =>
                ArtifactId.TryParse(Path.GetFileName(path), null, out var id) ? Lookup(id) : null
            )
            .OfType<ArtifactInfo>()
            .ToAsyncEnumerable();

    public Task<bool> DeleteAsync(ArtifactId id, CancellationToken cancellationToken) =>
        Task.FromResult(_leases.Delete(id, PathOf(id)));

    public Task<bool> DeleteOlderAsync(
        ArtifactId id,
        DateTimeOffset storedBefore,
        CancellationToken cancellationToken
    ) => Task.FromResult(_leases.DeleteUnheld(id, PathOf(id), storedBefore));

    public async Task<IArtifactLease> AcquireAsync(
        ArtifactId id,
        CancellationToken cancellationToken
    )
    {
        var path = PathOf(id);
        var lease = _leases.Acquire(id, path) ?? throw NotFound(id);
        try
        {
            if (!_leases.IsVerified(id))
            {
                await using var stream = OpenRead(id, null, null);
                await stream.CopyToAsync(Stream.Null, BufferBytes, cancellationToken);
                _leases.Verified(id);
            }
            return lease;
        }
        catch
        {
            lease.Dispose();
            throw;
        }
    }

    /// <summary>Makes the next lease check the file's hash again.</summary>
    public void Suspect(ArtifactId id) => _leases.Suspect(id);

    /// <summary>Returns whether a reader holds a lease on a file.</summary>
    public bool IsHeld(ArtifactId id) => _leases.IsHeld(id);

    /// <summary>Deletes an unleased file. Returns true if the file no longer exists.</summary>
    public bool TryDeleteUnheld(ArtifactId id) =>
        _leases.DeleteUnheld(id, PathOf(id), DateTimeOffset.MaxValue) || Lookup(id) is null;

    /// <summary>Updates an artifact's timestamp if it exists, so that the cache's LRU order survives restarts.</summary>
    public void Touch(ArtifactId id) => _leases.Touch(PathOf(id), _time.GetUtcNow());

    /// <summary>Renames a flushed file to its artifact path, replacing any identical or corrupt copy.</summary>
    internal ArtifactInfo Commit(string staged, FileStream file, ArtifactId id, long bytes) =>
        Writing(
            () =>
            {
                var path = PathOf(id);
                var folder = Path.GetDirectoryName(path)!;
                var fresh = !Directory.Exists(folder);
                Directory.CreateDirectory(folder);
                // Release the writer's lock before the rename, so that readers can open the file.
                file.Dispose();
                _leases.Move(id, staged, path);
                DirectorySync.Flush(folder);
                if (fresh)
                    DirectorySync.Flush(_objects);
                return new ArtifactInfo(id, bytes, StoredAt(new FileInfo(path)));
            },
            bytes
        );

    private static FileStreamOptions StagingOptions() =>
        new()
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            Share = FileShare.None,
            Options = FileOptions.Asynchronous,
            BufferSize = 0,
        };

    private static DateTimeOffset StoredAt(FileInfo file) => new(file.LastWriteTimeUtc);

    private ArtifactInfo? Lookup(ArtifactId id)
    {
        if (_leases.IsPendingDeletion(id))
            return null;
        var file = new FileInfo(PathOf(id));
        return file.Exists ? new ArtifactInfo(id, file.Length, StoredAt(file)) : null;
    }

    private string PathOf(ArtifactId id) => Path.Combine(_objects, id.Hex[..2], id.Hex);

    private ArtifactNotFoundException NotFound(ArtifactId id) =>
        new(
            IsIsolated
                ? $"Artifact {id} is not in the local store '{Root}'. Another silo may have the file, but this silo cannot fetch it because Storage:Artifacts:Peers:Secret is not set. Set the same secret on all silos."
                : $"Artifact {id} is not in the local store '{Root}'."
        );

    private bool Seal(FileStream file, string path)
    {
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(file.SafeFileHandle, ReadOnlyMode);
        File.SetLastWriteTimeUtc(file.SafeFileHandle, _time.GetUtcNow().UtcDateTime);
        file.Flush(flushToDisk: true);
        return File.Exists(path);
    }

    private async Task WriteAsync(
        FileStream file,
        ReadOnlyMemory<byte> bytes,
        long written,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await file.WriteAsync(bytes, cancellationToken);
        }
        catch (IOException e)
        {
            throw Rejected(e, written);
        }
    }

    private T Writing<T>(Func<T> write, long bytes)
    {
        try
        {
            return write();
        }
        catch (IOException e)
        {
            throw Rejected(e, bytes);
        }
    }

    private IOException Rejected(IOException e, long written) =>
        new(
            Invariant(
                $"The artifact store '{Root}' failed after writing {written} bytes of an artifact: {e.Message} The disk has {FreeBytes()} bytes free. Nothing was stored. Free up space, or point Storage:Artifacts at another disk."
            ),
            e
        );

    private long FreeBytes() => new DriveInfo(Root).AvailableFreeSpace;

    private void SweepStaging()
    {
        foreach (var path in Directory.EnumerateFiles(_staging, "*.tmp"))
        {
            try
            {
                File.OpenHandle(path, share: FileShare.None).Dispose();
                File.Delete(path);
                LogSwept(path);
            }
            catch (IOException e)
            {
                // Another process is writing it.
                LogKept(path, e.Message);
            }
        }
    }

    [LoggerMessage(
        EventId = 4101,
        Level = LogLevel.Information,
        Message = "Removed '{Path}', left by an interrupted write"
    )]
    private partial void LogSwept(string path);

    [LoggerMessage(
        EventId = 4102,
        Level = LogLevel.Debug,
        Message = "Did not remove '{Path}': {Reason}"
    )]
    private partial void LogKept(string path, string reason);
}
