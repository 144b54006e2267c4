using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.FineTuning;
using static OrleansMl.Core.Graphs.GraphWriter;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Training.Objectives;

/// <summary>The graph that an <see cref="Objective"/> adds its nodes to. It has opset 18 or later.</summary>
internal sealed class ObjectiveGraph
{
    /// <summary>The name of the input with the labels of encoded tokens.</summary>
    public const string LabelsInput = "task/labels";

    private readonly GraphProto _graph;
    private readonly GraphWriter _writer;

    /// <summary>Prepares a model, and declares the labels of the plan's encoded tokens.</summary>
    public ObjectiveGraph(OnnxModel model, GraphPlan plan)
    {
        OpsetUpgrade.Apply(model, GraphGradients.MinOpset);
        _graph = model.Graph;
        _writer = new GraphWriter(model.Graph);

        foreach (var tokens in plan.Inputs.Select(input => input.Preprocessing))
        {
            if (tokens?.Labels is null)
                continue;

            var labels = _graph.Input.First(input => input.Name == tokens.Values.Name).Clone();
            labels.Name = tokens.Labels.Name;
            labels.Type.TensorType.ElemType = (int)DataType.Int64;
            if (tokens.HasSeparateLabels && tokens.HasVariableLength())
                labels.Type.TensorType.Shape.Dim[1].DimParam = LabelsInput;

            _graph.Input.Add(labels);
            Tokens = tokens;
        }
    }

    /// <summary>The inputs for the encoded tokens; null if the task has none.</summary>
    public GraphPreprocessing? Tokens { get; }

    /// <summary>The labels of the encoded tokens, rows × tokens.</summary>
    public Symbol Labels => new(_writer, LabelsInput, DataType.Int64);

    /// <summary>Returns the statistics of a cross-entropy over each row's positions: its sum, and the number of labeled positions.</summary>
    /// <param name="logits">Rows × positions × classes, or rows × classes × positions.</param>
    /// <param name="labels">Rows × positions, with a negative value where there is no label.</param>
    /// <param name="axis">The axis of the classes.</param>
    public static Symbol CrossEntropy(Symbol logits, Symbol labels, int axis = 2)
    {
        var isLabeled = labels.Compare("GreaterOrEqual", labels.Constant(0));
        var classes = isLabeled.Choose(labels, labels.Constant(0)).Unsqueeze(axis);
        var picked = logits
            .Apply("LogSoftmax", Integer("axis", axis))
            .Apply("GatherElements", classes, Integer("axis", axis))
            .Flatten(1);

        return Symbol.Concat(
            1,
            isLabeled.Choose(-picked, picked.Constant(0)).Sum(1),
            isLabeled.Cast(DataType.Float).Sum(1)
        );
    }

    /// <summary>Adds an input of bytes with the batch dimension before the given ones.</summary>
    public Symbol AddBytes(string name, params long[] row)
    {
        var input = _graph.Input[0].Clone();
        var type = input.Type.TensorType;
        input.Name = name;
        type.ElemType = (int)DataType.Uint8;
        type.Shape = new()
        {
            Dim =
            {
                type.Shape.Dim[0],
                row.Select(size => new TensorShapeProto.Types.Dimension { DimValue = size }),
            },
        };
        _graph.Input.Add(input);
        return new(_writer, name, DataType.Uint8);
    }

    /// <summary>Returns one of the graph's tensors as FP32.</summary>
    public Symbol Floats(string tensor) =>
        new Symbol(_writer, tensor, DataType.Undefined).Cast(DataType.Float);

    /// <summary>Returns one of the graph's tensors as INT64.</summary>
    public Symbol Integers(string tensor) =>
        new Symbol(_writer, tensor, DataType.Undefined).Cast(DataType.Int64);

    /// <summary>Returns whether a node computes a tensor.</summary>
    public bool Computes(string tensor) => _graph.Node.Any(node => node.Output.Contains(tensor));

    /// <summary>Computes a tensor again from other values of the graph's inputs, with the same weights. Returns it as FP32.</summary>
    public Symbol Repeat(string tensor, IEnumerable<(string Input, Symbol Value)> inputs)
    {
        var names = inputs.ToDictionary(
            each => each.Input,
            each =>
                each.Value.Cast(_graph.Input.First(input => input.Name == each.Input).Type()).Name,
            StringComparer.Ordinal
        );
        return Floats(_graph.Repeat(tensor, names, "task/repeated/"));
    }

    /// <summary>Returns an FP32 constant.</summary>
    public Symbol Constant(IReadOnlyList<long> shape, params ReadOnlySpan<float> values) =>
        new(_writer, _writer.Floats(shape, values), DataType.Float);

    /// <summary>Returns a vector whose only element is the batch's number of rows.</summary>
    public Symbol CountRows() =>
        new Symbol(_writer, _graph.Input[0].Name, DataType.Undefined).Shape().Slice(0, 1);

    /// <summary>Applies the head's linear layer to the last axis. Training and export supply the values of a layer that the graph lacks.</summary>
    public Symbol Linear(Symbol features, string head, LinearLayer layer)
    {
        var arrays = ParameterNames.OfLayers(ParameterNames.Head(head), [layer]);
        foreach (
            var array in arrays
                .ExceptBy(_graph.Initializer.Select(tensor => tensor.Name), array => array.Name)
                .ToList()
        )
            _writer.Weights(array.Name, array.Shape, new float[array.Elements]);

        return features.MatMul((features with { Name = arrays[0].Name }).Transpose(1, 0))
            + (features with { Name = arrays[1].Name });
    }
}
