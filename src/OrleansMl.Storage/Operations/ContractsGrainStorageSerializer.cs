using Orleans.Storage;
using OrleansMl.Storage.Upgrades;

namespace OrleansMl.Storage.Operations;

/// <summary>
/// Serializes grain state as contract JSON without .NET type names, so namespaces can change. Ignores unknown members, so older silos can read
/// newer state.
/// </summary>
public sealed class ContractsGrainStorageSerializer : IGrainStorageSerializer
{
    /// <inheritdoc/>
    public BinaryData Serialize<T>(T? input) => new(StoredState<T>.Write(input));

    /// <inheritdoc/>
    public T? Deserialize<T>(BinaryData input)
    {
        ArgumentNullException.ThrowIfNull(input);
        return StoredState<T>.Read(input.ToMemory().Span);
    }
}
