using System.Runtime.InteropServices;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.OnnxFiles;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Engines.Onnx.Scores;

/// <summary>A constant of an ONNX file, with its elements as doubles.</summary>
internal sealed record NumericTensor(IReadOnlyList<long> Shape, double[] Values)
{
    /// <summary>Reads a tensor. It has no values if its type is not that of weights or thresholds.</summary>
    public static NumericTensor Read(OnnxTensor tensor)
    {
        var type = (DataType)tensor.Type;
        var listed =
            type is DataType.Uint8
                ? tensor.Source.ReadIntegers(TensorProto.Int32DataFieldNumber)
                : [];
        return new(
            [.. tensor.Shape],
            [.. listed, .. tensor.Data.SelectMany(data => Decode(data, type))]
        );
    }

    /// <summary>Returns the elements of a field that has one or more of a fixed size.</summary>
    public static double[] Decode(OnnxField data, DataType type) =>
        type switch
        {
            DataType.Float => [.. MemoryMarshal.Cast<byte, float>(data.ReadBytes())],
            DataType.Double => [.. MemoryMarshal.Cast<byte, double>(data.ReadBytes())],
            DataType.Uint8 => [.. data.ReadBytes()],
            _ => [],
        };
}
