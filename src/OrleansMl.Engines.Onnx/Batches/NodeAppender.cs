using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.Ir.AttributeProto.Types;

namespace OrleansMl.Engines.Onnx.Batches;

/// <summary>Appends nodes to a graph. Each method returns the name of the new tensor.</summary>
internal sealed class NodeAppender(OnnxModel model)
{
    /// <summary>From this operator set on, <c>Slice</c> takes its bounds as inputs.</summary>
    private const int SliceInputsOpset = 10;

    private int _count;

    public static AttributeProto Integer(string name, long value) =>
        new()
        {
            Name = name,
            Type = AttributeType.Int,
            I = value,
        };

    public string Constant(params long[] values) => Constant(values, [values.Length]);

    public string Constant(long[] values, long[] shape)
    {
        var tensor = TensorProtos.Integers(NextName("Constant"), values);
        tensor.Dims.Clear();
        tensor.Dims.AddRange(shape);
        model.Graph.Initializer.Add(tensor);
        model.Literals.Add(tensor.Name);
        return tensor.Name;
    }

    public string Node(string type, IEnumerable<string> inputs, params AttributeProto[] attributes)
    {
        var name = NextName(type);
        model.Graph.Node.Add(
            new NodeProto
            {
                Name = name,
                OpType = type,
                Input = { inputs },
                Output = { name },
                Attribute = { attributes },
            }
        );
        return name;
    }

    public string Reshape(string tensor, long[] shape) =>
        Node("Reshape", [tensor, Constant(shape)]);

    public string Slice(string tensor, int axis, long start, long end) =>
        model.Opset >= SliceInputsOpset
            ? Node("Slice", [tensor, Constant(start), Constant(end), Constant(axis)])
            : Node("Slice", [tensor], List("starts", start), List("ends", end), List("axes", axis));

    /// <summary>Returns a constant shape in which one size is computed.</summary>
    public string WithEntry(long[] shape, int position, string entry) =>
        Splice(shape.Length, position, entry, (start, end) => Constant(shape[start..end]));

    /// <summary>Returns a computed shape with one size replaced.</summary>
    public string WithEntry(string shape, int length, int position, string entry) =>
        Splice(length, position, entry, (start, end) => Slice(shape, 0, start, end));

    private static AttributeProto List(string name, long value) =>
        new()
        {
            Name = name,
            Type = AttributeType.Ints,
            Ints = { value },
        };

    private string Splice(int length, int position, string entry, Func<int, int, string> part)
    {
        List<string> parts = position > 0 ? [part(0, position), entry] : [entry];
        if (position + 1 < length)
            parts.Add(part(position + 1, length));
        return parts.Count == 1 ? entry : Node("Concat", parts, Integer("axis", 0));
    }

    // The slash marks the name as generated, so that it is not taken for a module's.
    private string NextName(string type) => $"/orleansml_batch_{type}_{_count++}";
}
