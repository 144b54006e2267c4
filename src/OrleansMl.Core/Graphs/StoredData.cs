using System.Globalization;
using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Graphs;

/// <summary>The position of a large tensor's elements in its ONNX file.</summary>
/// <param name="Offset">The first byte.</param>
/// <param name="Length">The number of bytes.</param>
/// <param name="Type">The element type in the file, if the tensor has since been converted to FP32; otherwise null.</param>
/// <param name="Source">The index of the file, in a model that was merged from several.</param>
internal sealed record StoredData(long Offset, long Length, DataType? Type, int Source = 0)
{
    private const string Key = "orleansml.stored";

    /// <summary>Returns the position of a tensor's elements, or null if they are in memory.</summary>
    /// <exception cref="InvalidDataException">The elements are in another file.</exception>
    public static StoredData? Of(TensorProto tensor)
    {
        if (tensor.ExternalData.Count == 0)
            return null;

        if (
            tensor.ExternalData is [{ Key: Key } entry]
            && entry.Value.Split(' ') is [var first, var second, var third, var fourth]
            && long.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out var offset)
            && long.TryParse(
                second,
                NumberStyles.None,
                CultureInfo.InvariantCulture,
                out var length
            )
            && int.TryParse(third, NumberStyles.None, CultureInfo.InvariantCulture, out var type)
            && int.TryParse(fourth, NumberStyles.None, CultureInfo.InvariantCulture, out var source)
        )
            return new StoredData(offset, length, type == 0 ? null : (DataType)type, source);

        throw new InvalidDataException($"the tensor '{tensor.Name}' is stored in another file.");
    }

    /// <summary>Returns whether an entry of a tensor's <c>external_data</c> holds a position.</summary>
    public static bool IsReference(StringStringEntryProto entry) => entry.Key == Key;

    /// <summary>Returns the position as an entry of a tensor's <c>external_data</c>.</summary>
    public StringStringEntryProto ToEntry() =>
        new()
        {
            Key = Key,
            Value = $"{Offset} {Length} {(int)(Type ?? DataType.Undefined)} {Source}",
        };
}
