namespace OrleansMl.Core.Connections.Buckets;

/// <summary>The objects below a connection's prefix. Thread-safe. Errors contain neither credentials nor addresses.</summary>
public interface IBucket : IDisposable
{
    IAsyncEnumerable<BucketObject> ListAsync(string prefix, CancellationToken cancellationToken);

    /// <exception cref="Contracts.UnavailableException">The object has changed since it was listed.</exception>
    Task DownloadAsync(BucketObject listed, Stream target, CancellationToken cancellationToken);

    /// <summary>Creates or replaces an object atomically. If <paramref name="content"/> throws, the object is unchanged.</summary>
    Task UploadAsync(
        string key,
        IAsyncEnumerable<ReadOnlyMemory<byte>> content,
        CancellationToken cancellationToken
    );
}
