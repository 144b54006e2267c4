using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.OnnxFiles;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Engines.Onnx.Evaluator;

// The operators that arrange columns and encode categories.
internal sealed partial class GraphCompiler
{
    private ColumnTensor ShapeOf(ColumnTensor x)
    {
        Require(_attributes.Count == 0);
        return new(DataType.Int64, [x.Shape.Length], Array.ConvertAll(x.Shape, _columns.Integer));
    }

    private ColumnTensor Reshape(ColumnTensor x, long[] target)
    {
        Require(x.HasRows && target is [0 or -1] or [0 or -1, _] && _attributes.Count == 0);
        long[] row = target is [0, -1] ? [x.Columns.Length] : target[1..];
        Require(row.FirstOrDefault(1) == x.Columns.Length);
        return x with { Shape = [ColumnTensor.Rows, .. row] };
    }

    private ColumnTensor Concat(ColumnTensor[] parts)
    {
        foreach (var part in parts)
        {
            RequireLastAxis(part, _attributes.Number("axis", 0));
            Require(part.Strings is null);
        }
        return parts[0].WithColumns([.. parts.SelectMany(part => part.Columns)]);
    }

    private ColumnTensor[] Split(ColumnTensor x, long[] widths)
    {
        RequireLastAxis(x, _attributes.Number("axis", 0));
        var parts = new ColumnTensor[widths.Length];
        var start = 0L;
        for (var i = 0; i < parts.Length; i++)
        {
            parts[i] = TakeColumns(x, start, start + widths[i]);
            start += widths[i];
        }
        return parts;
    }

    private ColumnTensor Slice(ColumnTensor x)
    {
        Require(_node.Inputs.Count == 4 && Input(3).Columns.Length == 1);
        RequireLastAxis(x, Input(3).ToIntegers()[0]);
        return TakeColumns(x, Input(1).ToIntegers()[0], Input(2).ToIntegers()[0]);
    }

    private ColumnTensor TakeColumns(ColumnTensor x, long start, long end)
    {
        Require(start >= 0 && start < end && end <= x.Columns.Length);
        return x.WithColumns(x.Columns[(int)start..(int)end]);
    }

    private ColumnTensor Zeros(long[] shape)
    {
        Require(_attributes.Count == 0);
        return Expand(Scalar(0), shape);
    }

    private ColumnTensor Expand(ColumnTensor value, long[] shape)
    {
        Require(
            value.Shape is [] && shape is [ColumnTensor.Rows, > 0 and <= ColumnList.MaxColumns]
        );
        CountElements(shape[1]);
        return value with
        {
            Shape = shape,
            Columns = [.. Enumerable.Repeat(value.Columns[0], (int)shape[1])],
        };
    }

    /// <summary>Takes fixed columns, or looks up each row's index in a constant, such as the class labels.</summary>
    private ColumnTensor Gather(ColumnTensor source, ColumnTensor indices)
    {
        RequireLastAxis(source, _attributes.Number("axis", 0));
        Require(indices.Shape.Length == 1);
        foreach (var (min, max) in indices.Columns.Select(index => index.FindRange()))
            Require(min >= 0 && max < source.Columns.Length);
        if (source.HasRows || !indices.HasRows)
            return source.WithColumns(
                Array.ConvertAll(indices.ToIntegers(), index => source.Columns[index])
            );

        Dictionary<long, double> table = new(source.Columns.Length);
        foreach (var entry in source.Columns)
            table.Add(table.Count, entry.Value);
        return source with
        {
            Shape = indices.Shape,
            Columns = [_columns.Lookup(indices.Columns[0], table, source.Columns[0])],
        };
    }

    private ColumnTensor EncodeLabels(ColumnTensor x)
    {
        Require(x is { HasRows: true, Columns.Length: 1 });
        var keys = x.Strings is { } strings
            ? Attribute("keys_strings")
                .Fields(AttributeProto.StringsFieldNumber)
                .Select(key => (long)strings.Add(key.ReadBytes()))
            : Attribute("keys_int64s").ReadIntegers(AttributeProto.IntsFieldNumber);
        long[] values =
        [
            .. Attribute("values_int64s").ReadIntegers(AttributeProto.IntsFieldNumber),
        ];
        CountElements(values.Length);

        Dictionary<long, double> table = new(values.Length);
        foreach (var key in keys)
        {
            Require(table.TryAdd(key, BitConverter.Int64BitsToDouble(values[table.Count])));
            _probes.AddCategory(x.Columns[0], key);
        }
        var unknown = _columns.Integer(
            Attribute("default_int64")[AttributeProto.IFieldNumber].ReadInteger()
        );
        return new(DataType.Int64, x.Shape, [_columns.Lookup(x.Columns[0], table, unknown)]);
    }

    /// <summary>Returns an attribute in the file, where large integers and strings are exact.</summary>
    private OnnxField Attribute(string name)
    {
        foreach (var attribute in _node.Source.Fields(NodeProto.AttributeFieldNumber))
        {
            if (attribute[AttributeProto.NameFieldNumber].ReadText() == name)
                return attribute;
        }
        throw new NotSupportedException($"the operator {_node.Type} without the attribute {name}");
    }

    private ColumnTensor OneHot(ColumnTensor indices, long depth)
    {
        Require(
            indices is { Type: DataType.Int64, Shape: [ColumnTensor.Rows] }
                && _attributes.Number("axis", -1) == -1
        );
        Require(Input(2) is { Type: DataType.Float, Columns: [{ Value: 0 }, { Value: 1 }] });
        Require(depth is > 0 and <= ColumnList.MaxColumns);
        var index = _columns.Compute(
            Operation.WrapIndex,
            indices.Columns[0],
            _columns.Integer(depth)
        );
        return new(
            DataType.Float,
            [ColumnTensor.Rows, depth],
            [.. Enumerable.Range(0, (int)depth).Select(value => _columns.Indicator(index, value))]
        );
    }

    /// <summary>Translates the one-hot encodings of several inputs, each of which sets a column in its own range.</summary>
    private ColumnTensor MultiHot(ColumnTensor zeros, ColumnTensor positions, ColumnTensor ones)
    {
        RequireScores(zeros, _attributes.Number("axis", 0));
        Require(_attributes.Count == 1 && positions.HasRows);
        Require(
            Array.TrueForAll(ones.Columns, one =>
                one is { Operation: Operation.Constant, Value: 1 }
            )
        );
        Column[] columns = [.. zeros.Columns];
        foreach (var position in positions.Columns)
        {
            var (min, max) = position.FindRange();
            Require(min >= 0 && max < columns.Length);
            for (var value = min; value <= max; value++)
            {
                Require(columns[value] is { Operation: Operation.Constant, Value: 0 });
                columns[value] = _columns.Indicator(position, value);
            }
        }
        return zeros.WithColumns(columns);
    }

    private void RequireLastAxis(ColumnTensor x, double axis) =>
        Require(
            x.Shape.Length == (x.HasRows ? 2 : 1) && (axis == -1 || axis == x.Shape.Length - 1)
        );
}
