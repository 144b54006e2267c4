using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.Diagnostics;

/// <summary>Lists the nodes of a model, from its inputs to its outputs.</summary>
public sealed class ModelGraph
{
    /// <summary>The type of an embedding table.</summary>
    public const string Embedding = "Embedding";

    private readonly List<GraphNode> _nodes = [];

    private ModelGraph() { }

    /// <summary>Returns the graph of a single model.</summary>
    public static IReadOnlyList<GraphNode> Of(ModelPlan model)
    {
        ArgumentNullException.ThrowIfNull(model);
        var graph = new ModelGraph();
        graph.AddModel("", model);
        return graph._nodes;
    }

    /// <summary>Returns the graph of a training's model, which may be an ensemble.</summary>
    public static IReadOnlyList<GraphNode> Of(TrainingPlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        if (plan.Members.Count == 0)
            return Of(plan.Model);

        var graph = new ModelGraph();
        var members = plan
            .Members.Select((member, i) => graph.AddModel($"members.{i}.", member.Plan.Model))
            .ToList();
        foreach (var (i, head) in plan.Model.Heads.Index())
            graph.Add(
                $"outputs.{head.Name}",
                "WeightedMean",
                [.. members.Select(outputs => outputs[i])]
            );
        return graph._nodes;
    }

    private List<string> AddModel(string prefix, ModelPlan model)
    {
        List<string> encoded = [];
        foreach (var input in model.Inputs)
        {
            var source = Add($"{prefix}inputs.{input.Name}.value", "Input", []);
            encoded.Add(
                AddLayers(prefix + ParameterNames.Encoder(input.Name), input.Encoder, source)
            );
        }

        var joined = model switch
        {
            { Trees: not null } => Add($"{prefix}trees", "BoostedTrees", encoded),
            { Graph: not null } => Add($"{prefix}graph", "OnnxGraph", encoded),
            _ => Add($"{prefix}concat", "Concat", encoded),
        };
        var combined = AddLayers(prefix + ParameterNames.Combiner, model.Combiner, joined);

        List<string> outputs = [];
        foreach (var head in model.Heads)
        {
            var last = AddLayers(prefix + ParameterNames.Head(head.Name), head.Layers, combined);
            outputs.Add(Add($"{prefix}outputs.{head.Name}", "Output", [last]));
        }
        return outputs;
    }

    private string AddLayers(string list, IReadOnlyList<Layer> layers, string input)
    {
        foreach (var (i, layer) in layers.Index())
        {
            var name = ParameterNames.Layer(list, i);
            input = layer switch
            {
                ResidualLayer residual => Add(
                    $"{name}.add",
                    "Add",
                    [
                        AddLayers(ParameterNames.Body(name), residual.Body, input),
                        AddLayers(ParameterNames.Shortcut(name), residual.Shortcut, input),
                    ]
                ),
                ActivationLayer activation => Add(name, activation.Kind.ToString(), [input]),
                _ => Add(name, layer.GetType().Name[..^nameof(Layer).Length], [input]),
            };
        }
        return input;
    }

    private string Add(string name, string type, IReadOnlyList<string> inputs)
    {
        _nodes.Add(new GraphNode(name, type, inputs));
        return name;
    }
}
