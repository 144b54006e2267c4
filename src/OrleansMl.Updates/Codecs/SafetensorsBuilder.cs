using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Updates.Codecs;

/// <summary>Collects the arrays of a file, in the order in which they are added.</summary>
public sealed class SafetensorsBuilder
{
    private readonly List<SafetensorsTensor> _tensors = [];

    /// <summary>The name prefix for added arrays: empty, or a result of <see cref="UpdateFile.Prefix"/>.</summary>
    public string Prefix { get; set; } = "";

    /// <summary>Adds an array and returns its zeroed bytes for the caller to fill.</summary>
    /// <param name="name">The array's name, without <see cref="Prefix"/>.</param>
    /// <param name="type">The element type.</param>
    /// <param name="shape">Dimensions.</param>
    public Span<byte> Add(string name, SafetensorsType type, IReadOnlyList<long> shape)
    {
        var tensor = new EncodedTensor(Prefix + name, type, shape);
        var data = new byte[tensor.Bytes];
        _tensors.Add(new SafetensorsTensor(tensor.Name, type, shape, data));
        return data;
    }

    /// <summary>Builds the file.</summary>
    /// <param name="metadata">Arbitrary string metadata.</param>
    /// <exception cref="ArgumentException">Two arrays have the same name.</exception>
    public SafetensorsFile Build(IReadOnlyDictionary<string, string>? metadata = null) =>
        new(_tensors, metadata);

    /// <summary>Serializes the file to the bytes that a device sends.</summary>
    /// <inheritdoc cref="Build"/>
    public byte[] ToBytes(IReadOnlyDictionary<string, string>? metadata = null)
    {
        using var stream = new MemoryStream();
        SafetensorsWriter.Write(stream, Build(metadata));
        return stream.ToArray();
    }
}
