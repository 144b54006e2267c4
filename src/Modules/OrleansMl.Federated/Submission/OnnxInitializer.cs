namespace OrleansMl.Federated.Submission;

/// <summary>The location of a 32-bit float initializer in an ONNX file.</summary>
/// <param name="Name">The name in the graph.</param>
/// <param name="Shape">Dimensions, row-major.</param>
/// <param name="Offset">The byte offset in the file.</param>
/// <param name="Bytes">The length in bytes.</param>
public sealed record OnnxInitializer(
    string Name,
    IReadOnlyList<long> Shape,
    long Offset,
    long Bytes
);
