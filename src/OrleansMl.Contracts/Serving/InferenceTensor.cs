namespace OrleansMl.Contracts.Serving;

/// <summary>An input or output tensor as little-endian bytes in row-major order. A BYTES element is a uint32 length followed by its bytes.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.InferenceTensor")]
public sealed record InferenceTensor
{
    /// <summary>The tensor's name in the signature.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The datatype's name in the Open Inference Protocol.</summary>
    [Id(1)]
    public required string Datatype { get; init; }

    /// <summary>The dimensions, none of them variable.</summary>
    [Id(2)]
    public required IReadOnlyList<long> Shape { get; init; }

    /// <summary>The elements. The length is the product of the dimensions and the element size.</summary>
    [Id(3)]
    public required ReadOnlyMemory<byte> Data { get; init; }
}
