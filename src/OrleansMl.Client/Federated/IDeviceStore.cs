namespace OrleansMl.Client.Federated;

/// <summary>
/// A key-value store that preserves a device's state across restarts. The store holds only a few entries, and most are small. Each write is
/// atomic, even if the app is terminated during the write.
/// </summary>
public interface IDeviceStore
{
    /// <summary>Reads an entry, or returns null if the entry does not exist.</summary>
    /// <param name="name">The entry's name, which consists of letters, digits, '.', '-' and '_'.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    ValueTask<byte[]?> ReadAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Writes an entry, or replaces it.</summary>
    /// <param name="name">The entry's name, which consists of letters, digits, '.', '-' and '_'.</param>
    /// <param name="content">The new content.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    ValueTask WriteAsync(
        string name,
        ReadOnlyMemory<byte> content,
        CancellationToken cancellationToken = default
    );
}
