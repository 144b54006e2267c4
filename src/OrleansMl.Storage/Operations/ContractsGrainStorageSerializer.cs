using System.Text.Json;
using Orleans.Storage;
using OrleansMl.Contracts;

namespace OrleansMl.Storage.Operations;

/// <summary>
/// Serializes grain state as contract JSON without .NET type names, so classes can be renamed. Ignores unknown members, so older silos can read
/// newer state.
/// </summary>
public sealed class ContractsGrainStorageSerializer : IGrainStorageSerializer
{
    private static readonly JsonSerializerOptions Options = ContractsJson.Options;

    /// <inheritdoc/>
    public BinaryData Serialize<T>(T? input) =>
        new(JsonSerializer.SerializeToUtf8Bytes(input, Options));

    /// <inheritdoc/>
    public T? Deserialize<T>(BinaryData input)
    {
        ArgumentNullException.ThrowIfNull(input);
        return JsonSerializer.Deserialize<T>(input.ToMemory().Span, Options);
    }
}
