namespace OrleansMl.Core.Connections.Buckets;

/// <summary>The objects below a connection's prefix. Thread-safe. Errors contain neither credentials nor addresses.</summary>
public interface IBucket : IDisposable
{
    /// <summary>Lists the objects below a folder, in no particular order.</summary>
    /// <param name="prefix">Empty, or ending with a slash.</param>
    IAsyncEnumerable<BucketObject> ListAsync(string prefix, CancellationToken cancellationToken);

    /// <summary>Returns null if there is no such object.</summary>
    Task<BucketObject?> FindAsync(string key, CancellationToken cancellationToken);

    /// <exception cref="Contracts.UnavailableException">The object has changed since it was listed.</exception>
    Task DownloadAsync(BucketObject listed, Stream target, CancellationToken cancellationToken);

    /// <summary>Creates or replaces an object atomically. If <paramref name="content"/> throws, the object is unchanged.</summary>
    Task UploadAsync(
        string key,
        IAsyncEnumerable<ReadOnlyMemory<byte>> content,
        CancellationToken cancellationToken
    );
}
