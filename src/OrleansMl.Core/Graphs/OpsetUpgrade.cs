using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Core.Graphs;

/// <summary>Rewrites a model for a later version of the standard operator set, so that it can share a file with another model.</summary>
public sealed class OpsetUpgrade
{
    private const long MinOpset = 7;

    private readonly GraphProto _graph;
    private readonly long _from;
    private readonly long _to;

    private OpsetUpgrade(GraphProto graph, long from, long to)
    {
        _graph = graph;
        _from = from;
        _to = to;
    }

    /// <summary>Raises a model's opset. A model that already has this opset or a later one stays unchanged.</summary>
    /// <exception cref="InvalidDataException">The model cannot be converted. The message is a clause about the model.</exception>
    public static void Apply(OnnxModel model, long opset)
    {
        var from = model.Opset;
        if (from >= opset)
            return;
        if (from is > 0 and < MinOpset)
            throw new InvalidDataException(
                $"it uses opset {from}, but at least {MinOpset} is required."
            );
        if (model.Proto.Functions.Count > 0)
            throw new InvalidDataException(
                $"its local functions cannot be converted from opset {from} to {opset}."
            );

        var constants = model.Graph.Initializer.Count;
        if (from > 0)
            new OpsetUpgrade(model.Graph, from, opset).ConvertGraph();

        // Former attributes must not be mistaken for trainable weights.
        model.Literals.UnionWith(
            model.Graph.Initializer.Skip(constants).Select(tensor => tensor.Name)
        );
        model.Proto.OpsetImport.RemoveWhere(set => set.Domain is "" or "ai.onnx");
        model.Proto.OpsetImport.Add(new OperatorSetIdProto { Domain = "", Version = opset });
    }

    private bool Crosses(long opset) => _from < opset && opset <= _to;

    private void ConvertGraph()
    {
        var nodes = _graph.Node.ToList();
        _graph.Node.Clear();
        foreach (var node in nodes)
        {
            foreach (var subgraph in node.Subgraphs())
                new OpsetUpgrade(subgraph, _from, _to).ConvertGraph();
            if (node.Domain is "" or "ai.onnx")
            {
                MoveAttributesToInputs(node);
                PreserveBehavior(node);
            }
            _graph.Node.Add(node);
        }
    }

    private void MoveAttributesToInputs(NodeProto node)
    {
        string[] names = node.OpType switch
        {
            "Upsample" when Crosses(9) => ["scales"],
            "Slice" when Crosses(10) => ["starts", "ends", "axes"],
            "TopK" when Crosses(10) => ["k"],
            "Clip" when Crosses(11) => ["min", "max"],
            "Pad" when Crosses(11) => ["pads", "value"],
            "Dropout" when Crosses(12) => ["ratio"],
            "Split" when Crosses(13) => ["split"],
            "Squeeze" or "Unsqueeze" or "ReduceSum" => Crosses(13) ? ["axes"] : [],
            var type when type.StartsWith("Reduce", StringComparison.Ordinal) && Crosses(18) =>
            [
                "axes",
            ],
            _ => [],
        };
        foreach (var (position, name) in names.Index())
        {
            if (node.Find(name) is not { } attribute)
                continue;

            var input = NameFor(node, name);
            _graph.Initializer.Add(
                name switch
                {
                    "scales" => TensorProtos.Floats(
                        input,
                        [attribute.Floats.Count],
                        [.. attribute.Floats]
                    ),
                    "min" or "max" or "value" or "ratio" => TensorProtos.Floats(
                        input,
                        [],
                        [attribute.F]
                    ),
                    "k" => TensorProtos.Integers(input, attribute.I),
                    _ => TensorProtos.Integers(input, [.. attribute.Ints]),
                }
            );
            node.Attribute.Remove(attribute);
            while (node.Input.Count <= position)
                node.Input.Add("");
            node.Input.Add(input);
        }
    }

    private void PreserveBehavior(NodeProto node)
    {
        if (node.OpType == "Upsample" && Crosses(10))
            node.OpType = "Resize";

        switch (node.OpType)
        {
            case "BatchNormalization" when Crosses(9) && node.Integer("spatial", 1) == 1:
                node.Attribute.RemoveWhere(attribute => attribute.Name == "spatial");
                break;
            case "Scatter" when Crosses(11):
                node.OpType = "ScatterElements";
                break;
            case "Resize" when Crosses(11):
                _graph.Initializer.Add(TensorProtos.Floats(NameFor(node, "roi"), [0], []));
                node.Input.Insert(1, NameFor(node, "roi"));
                node.Attribute.Add(
                    GraphWriter.Text("coordinate_transformation_mode", "asymmetric")
                );
                node.Attribute.Add(GraphWriter.Text("nearest_mode", "floor"));
                break;
            case "Softmax"
            or "LogSoftmax"
            or "Hardmax" when Crosses(13) && node.Integer("axis", 1) != -1:
                FlattenAround(node);
                break;
            case "Split" when Crosses(18) && node.Input is [_] or [_, ""]:
                node.Attribute.Add(GraphWriter.Integer("num_outputs", node.Output.Count));
                break;
            case "BatchNormalization" or "Scan" when Crosses(9):
            case "RoiAlign" when Crosses(16):
            case "GridSample" or "DFT" when Crosses(20):
            case "GroupNormalization" when Crosses(21):
                throw new InvalidDataException(
                    $"{node.Describe()} cannot be converted from opset {_from} to {_to}."
                );
        }
    }

    /// <summary>Before opset 13, these operators treat all dimensions from the axis on as one. The node becomes the final reshape.</summary>
    private void FlattenAround(NodeProto node)
    {
        var shape = Add("Shape", node.Input[0]);
        var flat = Add(
            "Flatten",
            node.Input[0],
            GraphWriter.Integer("axis", node.Integer("axis", 1))
        );
        node.Input[0] = Add(node.OpType, flat);
        node.Input.Add(shape);
        node.OpType = "Reshape";
        node.Attribute.Clear();

        string Add(string type, string input, params AttributeProto[] attributes)
        {
            var output = NameFor(node, type);
            _graph.Node.Add(
                new NodeProto
                {
                    OpType = type,
                    Input = { input },
                    Output = { output },
                    Attribute = { attributes },
                }
            );
            return output;
        }
    }

    private string NameFor(NodeProto node, string role) => $"{node.Output[0]}/opset{_to}/{role}";
}
