using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.GraphWriter;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Graphs.Gradients;

/// <summary>A node of the forward graph, as a rule sees it.</summary>
internal sealed record ForwardNode(ForwardGraph Forward, NodeProto Node)
{
    /// <summary>The gradient of each output; null for one that the loss does not depend on.</summary>
    public IReadOnlyList<Symbol?> Gradients { get; init; } = [];

    /// <summary>The gradient of the first output.</summary>
    public Symbol Gradient => Gradients[0]!;

    /// <summary>The first output.</summary>
    public Symbol Output => Forward[Node.Output[0]];

    public long[] SampleOutputShape => Forward.SampleShapeOf(Node.Output[0]);

    /// <summary>The positions of the inputs.</summary>
    public IEnumerable<int> Inputs => Enumerable.Range(0, Node.Input.Count);

    public Symbol this[int input] => Forward[Node.Input[input]];

    /// <summary>Returns the axes from <paramref name="first"/> up to, but not including, <paramref name="end"/>.</summary>
    public static long[] Axes(int first, int end) =>
        [.. Enumerable.Range(first, end - first).Select(axis => (long)axis)];

    public bool Has(int input) => input < Node.Input.Count && Node.Input[input].Length > 0;

    public Symbol? Optional(int input) => Has(input) ? this[input] : null;

    public Symbol Shape(int input = 0) => Forward.ShapeOf(Node.Input[input]);

    public long[] SampleShape(int input = 0) => Forward.SampleShapeOf(Node.Input[input]);

    public int Rank(int input = 0) => SampleShape(input).Length;

    /// <summary>Returns the attribute <c>axis</c>, counted from the front of the first input.</summary>
    public int Axis(int otherwise) => ((int)Node.Integer("axis", otherwise) + Rank()) % Rank();

    public bool Flag(string attribute) => Node.Integer(attribute) != 0;

    public double Float(string attribute, double otherwise) => Node.Find(attribute)?.F ?? otherwise;

    public string Text(string attribute, string otherwise = "") =>
        Node.Find(attribute)?.S.ToStringUtf8() ?? otherwise;

    /// <summary>Returns an output, after adding it if the node omits it.</summary>
    public Symbol RequireOutput(int output, DataType type)
    {
        while (Node.Output.Count <= output)
            Node.Output.Add("");
        if (Node.Output[output].Length == 0)
            Node.Output[output] = $"{Node.Output.First(name => name.Length > 0)}/output{output}";
        return new Symbol(Forward.Writer, Node.Output[output], type);
    }

    /// <summary>Applies the node's operator to another first input.</summary>
    public Symbol ApplyTo(Symbol x) =>
        x.Apply(Node.OpType, [.. Inputs.Skip(1).Select(Optional), .. Node.Attribute]);

    /// <summary>Makes the node return a value as its only output.</summary>
    public void ReplaceWith(Symbol value)
    {
        var output = Node.Output[0];
        Node.OpType = "Identity";
        Node.Attribute.Clear();
        Node.Input.Clear();
        Node.Input.Add(value.Name);
        Node.Output.Clear();
        Node.Output.Add(output);
    }

    /// <summary>Sums a gradient over the axes along which an input was broadcast.</summary>
    /// <param name="input">The input's position.</param>
    /// <param name="gradient">The gradient of the broadcast input.</param>
    /// <param name="sampleShape">The gradient's shape for the sample batch; by default, the output's.</param>
    public Symbol Unbroadcast(int input, Symbol gradient, long[]? sampleShape = null)
    {
        var wide = sampleShape ?? SampleOutputShape;
        var added = Math.Max(0, wide.Length - Rank(input));
        long[] ones =
        [
            .. Axes(added, wide.Length).Where(axis => SampleShape(input)[axis - added] == 1),
        ];
        if (added > 0)
            gradient = gradient.Apply("ReduceSum", Axes(0, added), Integer("keepdims", 0));

        if (
            Forward.HasFixedShape(Node.Input[input])
            || Array.TrueForAll(ones, axis => wide[axis] > 1)
        )
            return gradient.Sum([.. ones.Select(axis => axis - added)]);

        // An axis that has size 1 on both sides in the sample may or may not be broadcast in another batch.
        var axes = (gradient.Shape() - Shape(input)).Apply("NonZero").Reshape(-1);
        return gradient
            .Apply("ReduceSum", axes, Integer("noop_with_empty_axes", 1))
            .Reshape(Shape(input));
    }
}
