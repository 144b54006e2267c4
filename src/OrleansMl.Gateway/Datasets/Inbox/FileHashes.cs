using System.Buffers;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Gateway.Datasets.Inbox;

/// <summary>Hashes inbox files and their prefixes. Thread-safe.</summary>
internal sealed class FileHashes(TimeProvider time)
{
    private const int MaxCached = 100_000;

    // A file that is written to continuously never settles, so it is read as it is after this many waits.
    private const int MaxWaits = 20;

    /// <summary>A file that was written to this recently may not be complete yet.</summary>
    private static readonly TimeSpan Settled = TimeSpan.FromSeconds(3);

    // A folder is examined periodically; unchanged files are not read again.
    private readonly ConcurrentDictionary<
        (string Path, long Bytes, DateTime Written),
        ArtifactId
    > _contents = new();

    /// <summary>Returns the hashes of a file's prefixes of the given lengths, in one pass.</summary>
    public static async Task<HashSet<ArtifactId>> OfPrefixesAsync(
        InboxFile file,
        IEnumerable<long> lengths,
        CancellationToken cancellationToken
    )
    {
        HashSet<ArtifactId> prefixes = [];
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        using var buffer = MemoryPool<byte>.Shared.Rent(1 << 16);
        await using var content = new FilePrefix(file.Path, file.Bytes);
        foreach (var length in lengths.Where(length => length <= file.Bytes).Distinct().Order())
        {
            while (content.Position < length)
            {
                var wanted = (int)Math.Min(buffer.Memory.Length, length - content.Position);
                var read = await content.ReadAsync(buffer.Memory[..wanted], cancellationToken);
                if (read == 0)
                    return prefixes;
                hash.AppendData(buffer.Memory.Span[..read]);
            }
            prefixes.Add(ArtifactId.FromDigest(hash.GetCurrentHash()));
        }
        return prefixes;
    }

    /// <summary>Waits until a file has settled, and hashes it.</summary>
    public async Task<InboxFile> ReadAsync(string path, CancellationToken cancellationToken)
    {
        // A link's own size and time say nothing about its target's.
        var file =
            File.ResolveLinkTarget(path, returnFinalTarget: true) as FileInfo ?? new FileInfo(path);
        for (var waits = 0; waits < MaxWaits; waits++)
        {
            var age = time.GetUtcNow().UtcDateTime - file.LastWriteTimeUtc;
            if (age < TimeSpan.Zero || age >= Settled)
                break;
            await Task.Delay(Settled - age, time, cancellationToken);
            file.Refresh();
        }

        var key = (path, file.Length, file.LastWriteTimeUtc);
        if (!_contents.TryGetValue(key, out var hash))
        {
            if (_contents.Count >= MaxCached)
                _contents.Clear();
            await using var content = new FilePrefix(path, file.Length);
            hash = ArtifactId.FromDigest(await SHA256.HashDataAsync(content, cancellationToken));
            _contents[key] = hash;
        }
        return new InboxFile(path, file.Length, hash);
    }
}
