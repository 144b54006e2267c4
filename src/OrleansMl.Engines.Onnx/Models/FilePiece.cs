namespace OrleansMl.Engines.Onnx.Models;

/// <summary>A segment of a file being assembled.</summary>
/// <param name="Path">The source file; null for the model itself.</param>
/// <param name="Offset">The offset in the source file.</param>
/// <param name="Literal">The bytes to write, if they do not come from a file.</param>
internal sealed record FilePiece(string? Path, long Offset, long Length, byte[]? Literal);
