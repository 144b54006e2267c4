using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Updates.Codecs;

/// <summary>Describes an array that an update file must contain.</summary>
/// <param name="Name">The name in the file, without the set prefix.</param>
/// <param name="Type">The element type.</param>
/// <param name="Shape">Dimensions, row-major.</param>
public sealed record EncodedTensor(string Name, SafetensorsType Type, IReadOnlyList<long> Shape)
{
    /// <summary>The size in bytes.</summary>
    public long Bytes =>
        Shape.Aggregate((long)SafetensorsTensor.SizeOf(Type), static (bytes, size) =>
            checked(bytes * size)
        );
}
