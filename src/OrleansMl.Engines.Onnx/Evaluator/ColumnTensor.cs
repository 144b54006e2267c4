using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Engines.Onnx.Evaluator;

/// <summary>A tensor of the graph: the columns of one row, or all the elements of a constant.</summary>
/// <param name="Shape">Begins with <see cref="Rows"/>, except for a constant.</param>
internal sealed record ColumnTensor(DataType Type, long[] Shape, Column[] Columns)
{
    /// <summary>Represents the number of rows in a shape.</summary>
    public const long Rows = long.MinValue + 1;

    /// <summary>For a tensor of strings, the strings that its IDs refer to.</summary>
    public StringTable? Strings { get; init; }

    public bool HasRows => Shape is [Rows, ..];

    /// <exception cref="NotSupportedException">The tensor is not a constant.</exception>
    public long[] ToIntegers() =>
        !HasRows && Array.TrueForAll(Columns, column => column.Operation is Operation.Constant)
            ? Array.ConvertAll(Columns, column => column.Integer)
            : throw new NotSupportedException("computed shapes");

    /// <summary>Returns the tensor with another last dimension.</summary>
    public ColumnTensor WithColumns(Column[] columns) =>
        this with
        {
            Shape = [.. Shape[..^1], columns.Length],
            Columns = columns,
        };
}
