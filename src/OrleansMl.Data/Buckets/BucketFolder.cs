using OrleansMl.Contracts;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Data.Datasets.Lakes;
using static System.FormattableString;

namespace OrleansMl.Data.Buckets;

/// <summary>Lists and downloads the objects below a prefix.</summary>
/// <param name="root">Empty, or ending with a slash.</param>
/// <param name="directory">Receives the copies.</param>
internal sealed class BucketFolder(
    IBucket bucket,
    string root,
    string directory,
    DataOptions limits
) : IFolder
{
    private const int ConcurrentDownloads = 8;

    private long _reservedBytes;

    public string Name => root.TrimEnd('/');

    public async Task<List<BucketObject>> ListAsync(
        string prefix,
        CancellationToken cancellationToken
    )
    {
        var listing = await bucket
            .ListAsync(root + prefix, cancellationToken)
            .Where(listed => listed.Key is [.., not '/'])
            .Take(limits.MaxBucketObjects + 1)
            .Select(listed => listed with { Key = listed.Key[root.Length..] })
            .OrderBy(listed => listed.Key, StringComparer.Ordinal)
            .ToListAsync(cancellationToken);
        return listing.Count <= limits.MaxBucketObjects
            ? listing
            : throw new InvalidInputException(
                Invariant(
                    $"Expected at most {limits.MaxBucketObjects:N0} objects under '{Name}' (Data:{nameof(limits.MaxBucketObjects)}), got more. Import a subfolder."
                )
            );
    }

    /// <summary>Rejects objects that, with those fetched so far, would exceed the limit of bytes.</summary>
    public void RequireRoom(IEnumerable<BucketObject> files)
    {
        var bytes = _reservedBytes + files.Sum(listed => listed.Bytes);
        if (bytes > limits.MaxBucketBytes)
            throw new InvalidInputException(
                Invariant(
                    $"Expected at most {limits.MaxBucketBytes:N0} new bytes under '{Name}' (Data:{nameof(limits.MaxBucketBytes)}), got {bytes:N0}."
                )
            );
    }

    public async Task<string[]> FetchAsync(
        IReadOnlyList<BucketObject> files,
        CancellationToken cancellationToken
    )
    {
        RequireRoom(files);
        _reservedBytes += files.Sum(listed => listed.Bytes);

        var paths = new string[files.Count];
        await Parallel.ForAsync(
            0,
            files.Count,
            new ParallelOptions
            {
                MaxDegreeOfParallelism = ConcurrentDownloads,
                CancellationToken = cancellationToken,
            },
            async (i, token) =>
            {
                paths[i] = Path.Combine(directory, Path.GetRandomFileName());
                await using var file = File.Create(paths[i]);
                await bucket.DownloadAsync(
                    files[i] with
                    {
                        Key = root + files[i].Key,
                    },
                    file,
                    token
                );
            }
        );
        return paths;
    }
}
