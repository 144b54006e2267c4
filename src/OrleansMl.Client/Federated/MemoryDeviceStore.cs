using System.Collections.Concurrent;

namespace OrleansMl.Client.Federated;

/// <summary>A device store that keeps its entries in memory and loses them when the process exits.</summary>
public sealed class MemoryDeviceStore : IDeviceStore
{
    private readonly ConcurrentDictionary<string, byte[]> _entries = new(StringComparer.Ordinal);

    /// <inheritdoc/>
    public ValueTask<byte[]?> ReadAsync(
        string name,
        CancellationToken cancellationToken = default
    ) => new(_entries.GetValueOrDefault(name));

    /// <inheritdoc/>
    public ValueTask WriteAsync(
        string name,
        ReadOnlyMemory<byte> content,
        CancellationToken cancellationToken = default
    )
    {
        _entries[name] = content.ToArray();
        return default;
    }
}
