using OrleansMl.Core.Graphs.Ir;
using DataType = OrleansMl.Core.Graphs.Ir.TensorProto.Types.DataType;

namespace OrleansMl.Core.Graphs.Running;

/// <summary>Declares the inputs and outputs of a device's graphs.</summary>
public static class GraphValues
{
    /// <summary>Declares an FP32 tensor of a fixed shape.</summary>
    public static ValueInfoProto Fixed(string name, IEnumerable<long> shape) =>
        Declare(
            name,
            DataType.Float,
            shape.Select(size => new TensorShapeProto.Types.Dimension { DimValue = size })
        );

    /// <summary>Declares a tensor whose first dimension is the batch.</summary>
    /// <param name="name">The tensor's name.</param>
    /// <param name="row">One example's shape, in which one dimension may be −1.</param>
    /// <param name="variable">The name of that dimension, if other tensors share it.</param>
    public static ValueInfoProto Batched(
        string name,
        DataType type,
        IEnumerable<long> row,
        string? variable = null
    ) =>
        Declare(
            name,
            type,
            row.Select(size =>
                    size < 0 ? Named(variable ?? $"{name}/length") : new() { DimValue = size }
                )
                .Prepend(Named("examples"))
        );

    /// <summary>Returns the element type of a datatype of the Open Inference Protocol.</summary>
    public static DataType TypeOf(string datatype) =>
        datatype switch
        {
            "FP16" => DataType.Float16,
            "BF16" => DataType.Bfloat16,
            "FP32" => DataType.Float,
            "FP64" => DataType.Double,
            "BYTES" => DataType.String,
            _ => Enum.Parse<DataType>(datatype, ignoreCase: true),
        };

    private static TensorShapeProto.Types.Dimension Named(string name) => new() { DimParam = name };

    private static ValueInfoProto Declare(
        string name,
        DataType type,
        IEnumerable<TensorShapeProto.Types.Dimension> dimensions
    ) =>
        new()
        {
            Name = name,
            Type = new()
            {
                TensorType = new()
                {
                    ElemType = (int)type,
                    Shape = new() { Dim = { dimensions } },
                },
            },
        };
}
