using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.ModelImport;

/// <summary>Adds steps before and after a graph, in the form that its operator set requires.</summary>
internal sealed class GraphWrapper
{
    /// <summary>From this version on, initializers need not be listed as inputs.</summary>
    private const int MinIrVersion = 4;

    private readonly OnnxModel _model;
    private readonly GraphWriter _writer;
    private readonly HashSet<string> _constants;
    private readonly List<(string Name, string Tensor, long[] Row)> _outputs = [];

    public GraphWrapper(OnnxModel model)
    {
        _model = model;
        _writer = new GraphWriter(model.Graph);
        _constants = [.. model.Graph.Initializer.Select(tensor => tensor.Name)];
        model.Graph.Input.RemoveWhere(input => _constants.Contains(input.Name));
        model.Proto.IrVersion = Math.Max(model.Proto.IrVersion, MinIrVersion);
        Index = new GraphIndex(model.Graph);
        Inputs = [.. model.Graph.Input];
    }

    /// <summary>The index of the original graph.</summary>
    public GraphIndex Index { get; }

    /// <summary>The inputs of the original graph.</summary>
    public IReadOnlyList<ValueInfoProto> Inputs { get; }

    public string DescribeInputs() =>
        string.Join(
            ", ",
            Inputs
                .Take(8)
                .Select(input => $"'{input.Name}' [{string.Join(", ", input.Shape() ?? [])}]")
        ) + (Inputs.Count > 8 ? ", …" : "");

    public string Node(string type, string[] inputs, params AttributeProto[] attributes) =>
        _writer.Node(type, inputs, attributes);

    public string Cast(string tensor, DataType type) =>
        Node("Cast", [tensor], GraphWriter.Integer("to", (long)type));

    public string Scalar(float value) => _writer.Floats([], value);

    public string Floats(long[] shape, IEnumerable<double> values) =>
        _writer.Floats(shape, [.. values.Select(value => (float)value)]);

    public string Gather(string tensor, int axis, params long[] indexes) =>
        Node("Gather", [tensor, _writer.Integers(indexes)], GraphWriter.Integer("axis", axis));

    /// <summary>Adds a cumulative sum over the tokens, with the flag <c>exclusive</c> or <c>reverse</c>.</summary>
    public string CumulativeSum(string tensor, string flag) =>
        Node("CumSum", [tensor, Cast(Scalar(1), DataType.Int64)], GraphWriter.Integer(flag, 1));

    /// <summary>Adds <c>Unsqueeze</c>, or a reduction that keeps its axes. Later operator sets take the axes as an input.</summary>
    public string Along(string type, string tensor, params long[] axes) =>
        _model.Opset >= (type is "Unsqueeze" or "ReduceSum" ? 13 : 18)
            ? Node(type, [tensor, _writer.Integers(axes)])
            : Node(type, [tensor], GraphWriter.IntegerList("axes", axes));

    /// <summary>Adds an input with a batch dimension before the given ones, and returns its name, which is made unique.</summary>
    public string AddInput(string name, DataType type, params long[] shape)
    {
        name = Unused(name);
        _model.Graph.Input.Add(Declare(name, type, shape));
        return name;
    }

    /// <summary>Computes one of the original inputs from a tensor.</summary>
    public void Feed(ValueInfoProto input, string tensor)
    {
        _model.Graph.Input.Remove(input);
        _writer.Node("Cast", [tensor], [GraphWriter.Integer("to", (long)input.Type())], input.Name);
    }

    /// <summary>Adds an FP32 output with a batch dimension before the given ones, in which −1 is the number of tokens.</summary>
    public void AddOutput(string name, string tensor, params long[] row) =>
        _outputs.Add((name, tensor, row));

    /// <summary>Replaces the original outputs with the added ones, and removes the nodes that only they needed.</summary>
    public void Complete()
    {
        StoredLoss.Discard(_model);
        var graph = _model.Graph;
        graph.Output.Clear();
        foreach (var (name, tensor, row) in _outputs)
        {
            FreeTensorName(name);
            graph.Rename(tensor, name);
            graph.Output.Add(Declare(name, DataType.Float, row));
        }

        // Fine-tuning does not take literals for weights.
        _model.Literals.UnionWith(
            graph.Initializer.Select(tensor => tensor.Name).Except(_constants)
        );
        graph.KeepOnly([.. _outputs.Select(output => output.Name)]);
    }

    /// <summary>Renames the tensor that has a name. PyTorch's exporter calls its first table lookup <c>embedding</c>.</summary>
    private void FreeTensorName(string name)
    {
        var other = Unused(name);
        if (other == name)
            return;

        _model.Graph.Rename(name, other);
        if (Index.InitializerOf(name) is { } constant)
            constant.Name = other;
        if (!_model.Literals.Remove(name))
            _constants.Add(other);
    }

    private string Unused(string name)
    {
        HashSet<string> taken = [.. Index.Names, .. Inputs.Select(input => input.Name)];
        var unused = name;
        for (var i = 0; taken.Contains(unused); i++)
            unused = $"{name}_{i}";
        return unused;
    }

    private ValueInfoProto Declare(string name, DataType type, long[] sizes)
    {
        var shape = new TensorShapeProto
        {
            Dim =
            {
                Inputs[0].Type.TensorType.Shape.Dim[0].Clone(),
                sizes.Select(size =>
                    size < 0
                        ? new TensorShapeProto.Types.Dimension { DimParam = "tokens" }
                        : new() { DimValue = size }
                ),
            },
        };
        return new()
        {
            Name = name,
            Type = new()
            {
                TensorType = new() { ElemType = (int)type, Shape = shape },
            },
        };
    }
}
