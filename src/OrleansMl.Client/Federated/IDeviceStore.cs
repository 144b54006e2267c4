namespace OrleansMl.Client.Federated;

/// <summary>A device's persistent storage for a few, mostly small entries. Writes are atomic, even if the app is terminated during one.</summary>
public interface IDeviceStore
{
    /// <summary>Reads an entry; returns null if it does not exist.</summary>
    /// <param name="name">Letters, digits, '.', '-' and '_'.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    ValueTask<byte[]?> ReadAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Writes an entry, or replaces it.</summary>
    /// <param name="name">Letters, digits, '.', '-' and '_'.</param>
    /// <param name="content">The new content.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    ValueTask WriteAsync(
        string name,
        ReadOnlyMemory<byte> content,
        CancellationToken cancellationToken = default
    );
}
