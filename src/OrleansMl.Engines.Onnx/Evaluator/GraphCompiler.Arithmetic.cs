using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Engines.Onnx.Evaluator;

// The operators that compute numbers.
internal sealed partial class GraphCompiler
{
    private ColumnTensor Scalar(float value) => new(DataType.Float, [], [_columns.Constant(value)]);

    private ColumnTensor IntegerScalar(long value) =>
        new(DataType.Int64, [], [_columns.Integer(value)]);

    private ColumnTensor Cast(ColumnTensor x)
    {
        var type = (DataType)_attributes.Number("to", 0);
        return (x.Type, type) switch
        {
            _ when x.Type == type => x,
            (DataType.Bool or DataType.Float, DataType.Float or DataType.Double) => x with
            {
                Type = type,
            },
            (DataType.Double, DataType.Float) => Map(Operation.ToSingle, type, x),
            (DataType.Int64, DataType.Float or DataType.Double) => Map(
                Operation.IntegerToDouble,
                type,
                x
            ),
            (DataType.Bool, DataType.Int64) => Map(
                Operation.Select,
                type,
                x,
                IntegerScalar(1),
                IntegerScalar(0)
            ),
            _ => throw new NotSupportedException($"a cast from {x.Type} to {type}"),
        };
    }

    private ColumnTensor Arithmetic(Operation? onNumbers, Operation? onIntegers)
    {
        var operands = Inputs();
        var operation = operands[0].Type is DataType.Int64 ? onIntegers : onNumbers;
        Require(operation is not null && _attributes.Count == 0);
        if (operation is Operation.DivideIntegers or Operation.Modulo)
            Require(operands[1].ToIntegers().Min() > 0);
        return operands.Aggregate((left, right) => Map(operation.Value, left.Type, left, right));
    }

    private ColumnTensor Test(Operation operation, params ColumnTensor[] operands)
    {
        Require((operands[0].Type is DataType.Int64) == (operation is Operation.EqualIntegers));
        return Map(operation, DataType.Bool, operands);
    }

    private ColumnTensor MapSingles(Operation operation, params ColumnTensor[] operands)
    {
        Require(Array.TrueForAll(operands, operand => operand.Type is DataType.Float));
        return Map(operation, DataType.Float, operands);
    }

    /// <summary>Applies an operation to each element. An operand with one column is repeated.</summary>
    private ColumnTensor Map(Operation operation, DataType type, params ColumnTensor[] operands)
    {
        var rank = operands.Max(operand => operand.Shape.Length);
        var width = operands.Max(operand => operand.Columns.Length);
        Require(
            Array.Exists(operands, operand => operand.HasRows)
                && (rank == 2 || (rank == 1 && width == 1))
        );
        foreach (var operand in operands)
        {
            Require(operand.Strings is null && (!operand.HasRows || operand.Shape.Length == rank));
            Require(operand.Columns.Length == 1 || operand.Columns.Length == width);
        }

        var rounds = type is DataType.Float && operation is not Operation.Select;
        var columns = new Column[width];
        for (var i = 0; i < width; i++)
        {
            var values = Array.ConvertAll(operands, operand =>
                operand.Columns[i % operand.Columns.Length]
            );
            columns[i] = rounds
                ? _columns.ComputeSingle(operation, values)
                : _columns.Compute(operation, values);
        }
        return new(type, rank == 1 ? [ColumnTensor.Rows] : [ColumnTensor.Rows, width], columns);
    }

    private ColumnTensor Softmax(ColumnTensor x)
    {
        RequireScores(x, _attributes.Number("axis", -1));
        var powers = MapSingles(
            Operation.Exp,
            MapSingles(Operation.Subtract, x, Reduce(Operation.Max, x))
        );
        return MapSingles(Operation.Divide, powers, Reduce(Operation.Add, powers));

        ColumnTensor Reduce(Operation operation, ColumnTensor values) =>
            values.WithColumns([
                values.Columns.Aggregate((left, right) => _columns.Compute(operation, left, right)),
            ]);
    }

    private ColumnTensor CumulativeSum(ColumnTensor x)
    {
        RequireScores(x, Input(1).ToIntegers()[0]);
        Require(_attributes.Count == 0);
        Column[] sums = [.. x.Columns];
        for (var i = 1; i < sums.Length; i++)
            sums[i] = _columns.ComputeSingle(Operation.Add, sums[i - 1], sums[i]);
        return x.WithColumns(sums);
    }

    private ColumnTensor ArgMax(ColumnTensor x)
    {
        RequireScores(x, _attributes.Number("axis", 0));
        Require(
            _attributes.Number("keepdims", 1) == 0
                && _attributes.Number("select_last_index", 0) == 0
        );
        var largest = x.Columns[0];
        var index = _columns.Integer(0);
        for (var i = 1; i < x.Columns.Length; i++)
        {
            var isLarger = _columns.Compute(Operation.Greater, x.Columns[i], largest);
            index = _columns.Compute(Operation.Select, isLarger, _columns.Integer(i), index);
            largest = _columns.Compute(Operation.Max, largest, x.Columns[i]);
        }
        return new(DataType.Int64, [ColumnTensor.Rows], [index]);
    }

    private void RequireScores(ColumnTensor x, double axis) =>
        Require(x is { Type: DataType.Float, Shape: [ColumnTensor.Rows, _] } && axis is 1 or -1);
}
