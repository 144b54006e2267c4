using System.Runtime.InteropServices;

namespace OrleansMl.Updates.Safetensors;

/// <summary>A named array of a safetensors file.</summary>
/// <param name="Name">The name, unique within the file.</param>
/// <param name="Type">The element type.</param>
/// <param name="Shape">Dimensions; none for a scalar.</param>
/// <param name="Data">The little-endian, row-major data, whose length must match the type and shape.</param>
public sealed record SafetensorsTensor(
    string Name,
    SafetensorsType Type,
    IReadOnlyList<long> Shape,
    ReadOnlyMemory<byte> Data
)
{
    /// <summary>An array of 32-bit floats; the values are copied.</summary>
    public static SafetensorsTensor Of(
        string name,
        IReadOnlyList<long> shape,
        ReadOnlySpan<float> values
    ) => new(name, SafetensorsType.F32, shape, MemoryMarshal.AsBytes(values).ToArray());

    /// <summary>Returns the values as 32-bit floats.</summary>
    /// <exception cref="InvalidDataException">The element type is not F32.</exception>
    public ReadOnlySpan<float> AsSingles() =>
        Type is SafetensorsType.F32
            ? MemoryMarshal.Cast<byte, float>(Data.Span)
            : throw new InvalidDataException($"Tensor '{Name}' has type {Type}; expected F32.");

    /// <summary>Bytes of one element.</summary>
    internal static int SizeOf(SafetensorsType type) =>
        type switch
        {
            SafetensorsType.F64 or SafetensorsType.I64 => 8,
            SafetensorsType.F32 or SafetensorsType.I32 => 4,
            SafetensorsType.U8 => 1,
            _ => throw new ArgumentOutOfRangeException(nameof(type), type, "unknown type"),
        };
}
