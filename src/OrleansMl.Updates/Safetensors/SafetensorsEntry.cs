namespace OrleansMl.Updates.Safetensors;

/// <summary>An array's entry in a safetensors header.</summary>
/// <param name="Name">The name, unique within the file.</param>
/// <param name="Type">The element type.</param>
/// <param name="Shape">Dimensions, row-major; none for a scalar.</param>
/// <param name="Begin">The start offset in bytes, relative to the end of the header.</param>
/// <param name="End">The exclusive end offset.</param>
public sealed record SafetensorsEntry(
    string Name,
    SafetensorsType Type,
    IReadOnlyList<long> Shape,
    long Begin,
    long End
)
{
    /// <summary>Computes the size from the type and shape. Returns null on overflow.</summary>
    internal long? Bytes()
    {
        long bytes = SafetensorsTensor.SizeOf(Type);
        foreach (var size in Shape)
        {
            var product = Math.BigMul(bytes, size, out var low);
            if (product != 0 || low < 0)
                return null;
            bytes = low;
        }
        return bytes;
    }
}
