using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.GraphWriter;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Graphs.Gradients;

/// <summary>A tensor of a graph under construction. Each operation adds a node, so that a gradient reads like its formula.</summary>
internal sealed record Symbol(GraphWriter Writer, string Name, DataType Type)
{
    public static Symbol operator +(Symbol x, Symbol y) => x.Apply("Add", y);

    public static Symbol operator +(Symbol x, double y) => x + x.Constant(y);

    public static Symbol operator -(Symbol x) => x.Apply("Neg");

    public static Symbol operator -(Symbol x, Symbol y) => x.Apply("Sub", y);

    public static Symbol operator -(Symbol x, double y) => x - x.Constant(y);

    public static Symbol operator -(double x, Symbol y) => y.Constant(x) - y;

    public static Symbol operator *(Symbol x, Symbol y) => x.Apply("Mul", y);

    public static Symbol operator *(Symbol x, double y) => y == 1 ? x : x * x.Constant(y);

    public static Symbol operator /(Symbol x, Symbol y) => x.Apply("Div", y);

    public static Symbol Concat(long axis, params IReadOnlyList<Symbol> parts) =>
        parts is [var only]
            ? only
            : parts[0].Apply("Concat", [.. parts.Skip(1), Integer("axis", axis)]);

    /// <summary>Applies an operator whose output has this tensor's type.</summary>
    /// <param name="operation">The operator.</param>
    /// <param name="arguments">Attributes and further inputs: symbols, arrays of INT64, and null for an omitted input.</param>
    public Symbol Apply(string operation, params object?[] arguments) =>
        Outputs(operation, 1, arguments)[0];

    /// <summary>Applies an operator with several outputs, like <see cref="Apply"/>.</summary>
    public Symbol[] Outputs(string operation, int count, params object?[] arguments)
    {
        List<string> inputs =
        [
            Name,
            .. arguments.Where(argument => argument is not AttributeProto).Select(NameOf),
        ];
        while (inputs[^1].Length == 0)
            inputs.RemoveAt(inputs.Count - 1);

        return
        [
            .. Writer
                .Outputs(operation, inputs, arguments.OfType<AttributeProto>(), count)
                .Select(name => this with { Name = name }),
        ];

        string NameOf(object? argument) =>
            argument is long[] values ? Writer.Integers(values) : ((Symbol?)argument)?.Name ?? "";
    }

    /// <summary>Returns a scalar of this tensor's type.</summary>
    public Symbol Constant(double value) =>
        Type switch
        {
            DataType.Float => this with { Name = Writer.Floats([], (float)value) },
            DataType.Double => this with { Name = Writer.Double(value) },
            _ => new Symbol(
                Writer,
                Writer.Constant(
                    new TensorProto { DataType = (int)DataType.Int64, Int64Data = { (long)value } }
                ),
                DataType.Int64
            ).Cast(Type),
        };

    /// <summary>Returns a constant INT64 vector in the same graph.</summary>
    public Symbol Vector(params long[] values) =>
        new(Writer, Writer.Integers(values), DataType.Int64);

    /// <summary>Returns a tensor of this tensor's type that is filled with one value.</summary>
    public Symbol Filled(Symbol shape, float value) =>
        (
            shape.Apply(
                "ConstantOfShape",
                new AttributeProto
                {
                    Name = "value",
                    Type = AttributeProto.Types.AttributeType.Tensor,
                    T = TensorProtos.Floats("", [1], [value]),
                }
            ) with
            {
                Type = DataType.Float,
            }
        ).Cast(Type);

    public Symbol Cast(DataType type) =>
        type == Type ? this : Apply("Cast", Integer("to", (long)type)) with { Type = type };

    public Symbol Compare(string comparison, Symbol other) =>
        Apply(comparison, other) with
        {
            Type = DataType.Bool,
        };

    /// <summary>Returns 1 where a comparison holds and 0 elsewhere, in this tensor's type.</summary>
    public Symbol Mask(string comparison, Symbol other) => Compare(comparison, other).Cast(Type);

    /// <inheritdoc cref="Mask(string, Symbol)"/>
    public Symbol Mask(string comparison, double other) => Mask(comparison, Constant(other));

    /// <summary>Selects by this condition.</summary>
    public Symbol Choose(Symbol whenTrue, Symbol whenFalse) =>
        Apply("Where", whenTrue, whenFalse) with
        {
            Type = whenTrue.Type,
        };

    /// <summary>Replaces zeros with ones, for use as a divisor.</summary>
    public Symbol OneIfZero() => this + Mask("Equal", 0);

    public Symbol Sqrt() => Apply("Sqrt");

    public Symbol Exp() => Apply("Exp");

    public Symbol MatMul(Symbol other) => Apply("MatMul", other);

    public Symbol Gemm(Symbol other, bool transposeA = false, bool transposeB = false) =>
        Apply(
            "Gemm",
            other,
            Integer("transA", transposeA ? 1 : 0),
            Integer("transB", transposeB ? 1 : 0)
        );

    /// <summary>Sums over some axes, which keep the size 1.</summary>
    public Symbol Sum(params long[] axes) => axes.Length == 0 ? this : Apply("ReduceSum", axes);

    /// <summary>Averages over some axes, which keep the size 1.</summary>
    public Symbol Mean(params long[] axes) => Apply("ReduceMean", axes);

    public Symbol Shape() => Apply("Shape") with { Type = DataType.Int64 };

    /// <summary>Returns the product of this vector's elements as a scalar.</summary>
    public Symbol Product() => Apply("ReduceProd", Integer("keepdims", 0));

    /// <summary>Returns the tensor of this shape whose elements are their own row-major positions.</summary>
    public Symbol Positions() => Constant(0).Apply("Range", Product(), Constant(1)).Reshape(this);

    /// <summary>Returns some elements of this vector.</summary>
    public Symbol At(params long[] positions) => Apply("Gather", positions);

    public Symbol Slice(long start, long end = long.MaxValue, long axis = 0) =>
        Apply("Slice", Vector(start), Vector(end), Vector(axis));

    /// <summary>Returns one position of an axis, without that axis.</summary>
    public Symbol Select(long axis, long position) =>
        Slice(position, position + 1, axis).Apply("Squeeze", Vector(axis));

    public Symbol[] Split(long axis, int parts) =>
        Outputs("Split", parts, Integer("axis", axis), Integer("num_outputs", parts));

    /// <summary>Reshapes to the concatenation of some vectors.</summary>
    public Symbol Reshape(params Symbol[] shape) => Apply("Reshape", Concat(0, shape));

    /// <summary>Reshapes; 0 keeps a size, and −1 takes the rest.</summary>
    public Symbol Reshape(params long[] shape) => Apply("Reshape", shape);

    /// <summary>Returns a matrix whose columns are the axes from <paramref name="axis"/> on.</summary>
    public Symbol Flatten(long axis) => Apply("Flatten", Integer("axis", axis));

    public Symbol Unsqueeze(params long[] axes) =>
        axes.Length == 0 ? this : Apply("Unsqueeze", axes);

    public Symbol Transpose(params long[] order) => Apply("Transpose", IntegerList("perm", order));

    public Symbol SwapAxes(int rank, int first, int second) =>
        first == second
            ? this
            : Transpose([
                .. Enumerable
                    .Range(0, rank)
                    .Select(axis =>
                        axis == first ? second
                        : axis == second ? first
                        : (long)axis
                    ),
            ]);

    /// <summary>Adds this tensor's elements to zeros, at some indices of an axis.</summary>
    /// <remarks>ScatterND would need fewer indices, but its threads in ONNX Runtime can lose updates of a repeated index.</remarks>
    public Symbol ScatterAdd(Symbol shape, Symbol indices, long axis = 0) =>
        Filled(shape, 0)
            .Apply(
                "ScatterElements",
                indices,
                this,
                Integer("axis", axis),
                Text("reduction", "add")
            );

    /// <summary>Returns a declaration without a shape.</summary>
    public ValueInfoProto Declare() =>
        new()
        {
            Name = Name,
            Type = new() { TensorType = new() { ElemType = (int)Type } },
        };
}
