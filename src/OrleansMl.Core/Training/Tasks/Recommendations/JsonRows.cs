using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Training.Tasks.Recommendations;

/// <summary>Builds the inputs that hold a JSON array per row.</summary>
internal static class JsonRows
{
    public static InferenceTensor ToTensor(string name, IReadOnlyList<byte[]> rows) =>
        new()
        {
            Name = name,
            Datatype = "BYTES",
            Shape = [rows.Count, 1],
            Data = TensorValues.OfBytes(rows),
        };

    /// <summary>Joins two valid arrays without white space around their brackets. The first may be an empty text, and the second has elements.</summary>
    public static byte[] Concat(ReadOnlySpan<byte> first, byte[] second) =>
        first.Length <= "[]".Length ? second : [.. first[..^1], (byte)',', .. second.AsSpan(1)];
}
