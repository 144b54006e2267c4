using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace OrleansMl.Engines.Torch.Datasets.Embeddings;

/// <summary>
/// Embeddings on a silo's disk, shared by its workers. Each is one file with a checksum, so a crash or a concurrent write can only
/// cause a miss. The files are spread over folders that each get an equal part of the limit, so eviction never lists the whole cache.
/// An instance is not thread-safe.
/// </summary>
/// <param name="directory">The cache's folder.</param>
/// <param name="maxBytes">Its size limit. A writer can exceed this by a sixteenth until it calls <see cref="Trim()"/>.</param>
internal sealed class EmbeddingCache(string directory, long maxBytes, TimeProvider time)
{
    /// <summary>Increase this when a change to image decoding or tokenization changes the embeddings.</summary>
    private const int PreprocessingVersion = 1;
    private const int Folders = 256;
    private const int BlockBytes = 4096;
    private const FileShare Shared = FileShare.ReadWrite | FileShare.Delete;

    private static readonly TimeSpan LockPoll = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan LockTimeout = TimeSpan.FromMinutes(1);

    /// <summary>By folder, the bytes written since it was last trimmed.</summary>
    private readonly Dictionary<string, long> _written = [];

    /// <summary>The first error that kept the cache from being written, or null. Training continues without it.</summary>
    public string? Error { get; private set; }

    /// <summary>Returns the key of an embedding.</summary>
    /// <param name="encoder">The hash of the encoder's file, which includes its preprocessing.</param>
    /// <param name="cell">A text, or the hash of an image file.</param>
    public static string KeyOf(string encoder, string cell) =>
        Convert.ToHexStringLower(
            SHA256.HashData(Encoding.UTF8.GetBytes($"{PreprocessingVersion} {encoder} {cell}"))
        );

    /// <summary>Returns an embedding; null if it is absent or damaged.</summary>
    public float[]? Find(string key, int width)
    {
        if (!File.Exists(PathOf(key)))
            return null;

        try
        {
            using var file = File.OpenHandle(
                PathOf(key),
                FileMode.Open,
                FileAccess.ReadWrite,
                Shared
            );
            var bytes = new byte[SHA256.HashSizeInBytes + (width * sizeof(float))];
            var values = bytes.AsSpan(SHA256.HashSizeInBytes);
            if (
                RandomAccess.Read(file, bytes, 0) != bytes.Length
                || !bytes.AsSpan().StartsWith(SHA256.HashData(values))
            )
                return null;

            File.SetLastWriteTimeUtc(file, time.GetUtcNow().UtcDateTime);
            return MemoryMarshal.Cast<byte, float>(values).ToArray();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Stores an embedding.</summary>
    public void Add(string key, float[] embedding) =>
        Guard(() =>
        {
            var folder = Directory.CreateDirectory(Path.GetDirectoryName(PathOf(key))!).FullName;
            var values = MemoryMarshal.AsBytes(embedding.AsSpan());
            byte[] bytes = [.. SHA256.HashData(values), .. values];
            using (
                var file = File.OpenHandle(PathOf(key), FileMode.Create, FileAccess.Write, Shared)
            )
            {
                RandomAccess.Write(file, bytes, 0);
                File.SetLastWriteTimeUtc(file, time.GetUtcNow().UtcDateTime);
            }

            // The first write trims too, because an earlier writer may have been killed before it did.
            var isFirst = !_written.TryGetValue(folder, out var written);
            _written[folder] = written + SizeOnDisk(bytes.Length);
            if (isFirst || _written[folder] > maxBytes / Folders / 16)
                Trim(folder);
        });

    /// <summary>Waits while another worker computes a key's embedding. Returns null if the lock is not available, which only costs time.</summary>
    /// <param name="key">The key.</param>
    /// <param name="stop">Cancels the wait.</param>
    public IDisposable? Lock(string key, CancellationToken stop)
    {
        var path = Path.Combine(directory, $"{key[..2]}.lock");
        var startedAt = time.GetTimestamp();
        IDisposable? held = null;
        Guard(() =>
        {
            Directory.CreateDirectory(directory);
            while (held is null && time.GetElapsedTime(startedAt) < LockTimeout)
            {
                try
                {
                    held = File.OpenHandle(
                        path,
                        FileMode.OpenOrCreate,
                        FileAccess.Write,
                        FileShare.None
                    );
                }
                catch (IOException) when (File.Exists(path))
                {
                    // .NET cannot wait for a file lock.
                    stop.WaitHandle.WaitOne(LockPoll);
                    stop.ThrowIfCancellationRequested();
                }
            }
        });
        return held;
    }

    /// <summary>Deletes the least recently used embeddings of the folders that exceed their limit.</summary>
    public void Trim() =>
        Guard(() =>
            _written
                .Where(folder => folder.Value > 0)
                .Select(folder => folder.Key)
                .ToList()
                .ForEach(Trim)
        );

    private void Trim(string folder)
    {
        var free = maxBytes / Folders;
        var files = new DirectoryInfo(folder).EnumerateFiles().Where(file => file.Exists);
        foreach (var file in files.OrderByDescending(file => file.LastWriteTimeUtc))
        {
            free -= SizeOnDisk(file.Length);
            if (free < 0)
                file.Delete();
        }
        _written[folder] = 0;
    }

    private void Guard(Action write)
    {
        try
        {
            if (Error is null)
                write();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Error = error.Message;
        }
    }

    private static long SizeOnDisk(long bytes) =>
        Math.Max(1, (bytes + BlockBytes - 1) / BlockBytes) * BlockBytes;

    private string PathOf(string key) => Path.Combine(directory, key[..2], key[2..]);
}
