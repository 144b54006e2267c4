using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.TestSupport.Artifacts;

/// <summary>An artifact store in a folder of its own, which the silos of a test share.</summary>
/// <param name="time">The clock for <see cref="ArtifactInfo.StoredAt"/>.</param>
public sealed class FolderArtifacts(TimeProvider? time = null)
    : IArtifactStore,
        IArtifactExpiry,
        ILocalArtifacts,
        IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-artifacts-");
    private readonly ConcurrentDictionary<ArtifactId, ArtifactInfo> _stored = new();
    private int _leases;

    /// <summary>Whether the disk is full: nothing more can be put.</summary>
    public bool IsFull { get; set; }

    /// <summary>Awaited by each write.</summary>
    public Func<Task>? Patience { get; set; }

    /// <summary>Awaited by each write once it has read its content.</summary>
    public Func<ArtifactId, Task>? OnReceived { get; set; }

    /// <summary>How often an artifact was asked for as a file.</summary>
    public ConcurrentDictionary<ArtifactId, int> Reads { get; } = new();

    /// <summary>Files that somebody still holds.</summary>
    public int OpenLeases => Volatile.Read(ref _leases);

    public IReadOnlyCollection<ArtifactId> Known => [.. _stored.Keys];

    public int Files => _folder.GetFiles().Length;

    public string PathOf(ArtifactId id) => Path.Combine(_folder.FullName, id.Hex);

    public bool Has(ArtifactId id) => _stored.ContainsKey(id);

    public byte[] Bytes(ArtifactId id) => File.ReadAllBytes(PathOf(id));

    public string Text(ArtifactId id) => File.ReadAllText(PathOf(id));

    /// <summary>Stores bytes, whether there is room or not.</summary>
    public ArtifactId Add(ReadOnlySpan<byte> content)
    {
        var part = NewPath();
        File.WriteAllBytes(part, content);
        return Keep(ArtifactId.Of(content), content.Length, part).Id;
    }

    /// <summary>Changes a byte of what is stored, as a bad disk does.</summary>
    public void Damage(ArtifactId id)
    {
        var content = Bytes(id);
        content[content.Length / 2] ^= 1;
        File.WriteAllBytes(PathOf(id), content);
    }

    public async Task<ArtifactInfo> PutAsync(Stream content, CancellationToken cancellationToken)
    {
        await (Patience?.Invoke() ?? Task.CompletedTask);
        if (IsFull)
            throw new IOException($"No space left on device: '{_folder}'", 28);
        var part = NewPath();
        try
        {
            await using (var file = File.Create(part))
                await content.CopyToAsync(file, cancellationToken);
            var id = await HashAsync(part, cancellationToken);
            await (OnReceived?.Invoke(id) ?? Task.CompletedTask);
            return Keep(id, new FileInfo(part).Length, part);
        }
        finally
        {
            File.Delete(part);
        }
    }

    public Task<ArtifactInfo?> FindAsync(ArtifactId id, CancellationToken cancellationToken) =>
        Task.FromResult(_stored.GetValueOrDefault(id));

    public async Task<Stream> OpenReadAsync(
        ArtifactId id,
        ArtifactRange? range,
        CancellationToken cancellationToken
    )
    {
        if (range is not { } part)
            return File.OpenRead(await VerifyAsync(id, cancellationToken));
        ArgumentOutOfRangeException.ThrowIfNegative(part.Offset, nameof(range));
        ArgumentOutOfRangeException.ThrowIfNegative(part.Length ?? 0, nameof(range));
        var content = await File.ReadAllBytesAsync(Stored(id), cancellationToken);
        var start = (int)Math.Min(part.Offset, content.Length);
        var length = (int)Math.Min(part.Length ?? long.MaxValue, content.Length - start);
        return new MemoryStream(content, start, length, writable: false);
    }

    public async IAsyncEnumerable<ArtifactInfo> ListAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        await Task.CompletedTask;
        foreach (var info in _stored.Values)
            yield return info;
    }

    public Task<bool> DeleteAsync(ArtifactId id, CancellationToken cancellationToken) =>
        Task.FromResult(_stored.TryRemove(id, out _) && Forget(id));

    public Task<bool> DeleteOlderAsync(
        ArtifactId id,
        DateTimeOffset storedBefore,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult(
            _stored.TryGetValue(id, out var info)
                && info.StoredAt < storedBefore
                && _stored.TryRemove(KeyValuePair.Create(id, info))
                && Forget(id)
        );

    public async Task<IArtifactLease> AcquireAsync(
        ArtifactId id,
        CancellationToken cancellationToken
    )
    {
        Reads.AddOrUpdate(id, 1, static (_, reads) => reads + 1);
        var path = await VerifyAsync(id, cancellationToken);
        Interlocked.Increment(ref _leases);
        return new Lease(this, path);
    }

    public void Dispose()
    {
        if (Directory.Exists(_folder.FullName))
            _folder.Delete(recursive: true);
    }

    private string NewPath() => Path.Combine(_folder.FullName, $"{Guid.NewGuid():N}.part");

    private ArtifactInfo Keep(ArtifactId id, long bytes, string part)
    {
        File.Move(part, PathOf(id), overwrite: true);
        // Publish only once it is readable, since others read concurrently.
        return _stored[id] = new ArtifactInfo(id, bytes, (time ?? TimeProvider.System).GetUtcNow());
    }

    private bool Forget(ArtifactId id)
    {
        // A file that somebody may hold stays until the folder goes.
        if (OpenLeases == 0)
            File.Delete(PathOf(id));
        return true;
    }

    private string Stored(ArtifactId id) =>
        Has(id) ? PathOf(id) : throw new ArtifactNotFoundException($"No store has artifact {id}.");

    private async Task<string> VerifyAsync(ArtifactId id, CancellationToken cancellationToken)
    {
        var path = Stored(id);
        return await HashAsync(path, cancellationToken) == id
            ? path
            : throw new ArtifactCorruptException($"The bytes of artifact {id} are others.");
    }

    private static async Task<ArtifactId> HashAsync(
        string path,
        CancellationToken cancellationToken
    )
    {
        await using var file = File.OpenRead(path);
        return ArtifactId.FromDigest(await SHA256.HashDataAsync(file, cancellationToken));
    }

    private sealed class Lease(FolderArtifacts owner, string path) : IArtifactLease
    {
        public Stream OpenRead() => File.OpenRead(Path);

        private int _ended;

        public string Path => path;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _ended, 1) == 0)
                Interlocked.Decrement(ref owner._leases);
        }
    }
}
