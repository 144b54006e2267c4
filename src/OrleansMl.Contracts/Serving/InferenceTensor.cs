namespace OrleansMl.Contracts.Serving;

/// <summary>
/// An input or output tensor as little-endian bytes in row-major order. Each element of a BYTES tensor is encoded as a uint32 length
/// followed by that many bytes.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.InferenceTensor")]
public sealed record InferenceTensor
{
    /// <summary>The tensor's name in the model's signature.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The tensor's datatype, named as in the Open Inference Protocol, such as <c>FP32</c>.</summary>
    [Id(1)]
    public required string Datatype { get; init; }

    /// <summary>The size of each of the tensor's dimensions. Every size must be concrete, not variable.</summary>
    [Id(2)]
    public required IReadOnlyList<long> Shape { get; init; }

    /// <summary>
    /// The tensor's elements as raw bytes. For a fixed-size datatype, the length in bytes is the number of elements times the size of
    /// one element.
    /// </summary>
    [Id(3)]
    public required ReadOnlyMemory<byte> Data { get; init; }
}
