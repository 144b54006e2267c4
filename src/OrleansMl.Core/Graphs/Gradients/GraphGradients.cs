using OrleansMl.Core.Graphs.Gradients.Rules;
using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Core.Graphs.Gradients;

/// <summary>Reverse-mode differentiation of an ONNX graph into standard operators, so that an inference runtime can train it.</summary>
public static class GraphGradients
{
    /// <summary>The oldest operator set of a graph with gradients.</summary>
    public const int MinOpset = 18;

    private const int MinIrVersion = 8;

    /// <summary>Returns the name of the output that holds a parameter's gradient.</summary>
    public static string GradientOf(string parameter) => $"gradient/{parameter}";

    /// <summary>Returns the name of the output that holds a running statistic's new value.</summary>
    public static string StatisticOf(string statistic) => $"statistic/{statistic}";

    /// <summary>Returns why some tensors cannot be differentiated, as a clause that names the operator; null if they can. It runs nothing.</summary>
    public static string? FindObstacle(
        OnnxModel model,
        IReadOnlyList<string> outputs,
        IReadOnlyList<string> parameters
    ) => GradientSupport.FindObstacle(new GradientPath(model.Graph, outputs, parameters));

    /// <summary>Returns the weights behind some tensors that <c>detach</c> or <c>no_grad</c> keeps from getting a gradient.</summary>
    public static IReadOnlySet<string> FindDetached(
        this TrainableGraph source,
        IReadOnlyList<string> tensors
    )
    {
        var graph = source.Model.Graph;
        if (!graph.Node.SelectMany(OnnxNodes.WithNested).Any(GradientMarks.StopsGradient))
            return new HashSet<string>();

        List<string> weights =
        [
            .. source
                .ParametersOf(tensors)
                .Where(parameter => parameter.StatisticOf is null)
                .Select(parameter => parameter.Name),
        ];
        var path = new GradientPath(graph, tensors, weights);
        return weights.Except(path.Nodes.SelectMany(GradientPath.DifferentiableInputs)).ToHashSet();
    }

    /// <summary>Switches a forward graph to training mode, and adds an output for each gradient and each new statistic. Dynamic sizes stay dynamic.</summary>
    /// <param name="model">The model, which is edited in place. It keeps its inputs and outputs.</param>
    /// <param name="loss">The tensor to differentiate. If it is not a scalar, its sum is differentiated.</param>
    /// <param name="parameters">The FP32 initializers or inputs that are trained.</param>
    /// <param name="statistics">The running means and variances. Their layers use the batch's statistics and update them.</param>
    /// <param name="probe">Finds the ranks and element types, which most files do not declare.</param>
    /// <param name="dropout">Whether dropout is active.</param>
    /// <exception cref="InvalidDataException">The graph cannot be differentiated. The message is a clause that names the operator.</exception>
    public static void Add(
        OnnxModel model,
        string loss,
        IReadOnlyList<string> parameters,
        IReadOnlyList<string> statistics,
        GraphProbe probe,
        bool dropout = true
    )
    {
        if (
            parameters
                .Concat(statistics)
                .Append(loss)
                .Except(new GraphIndex(model.Graph).Names)
                .FirstOrDefault() is
            { } missing
        )
            throw new InvalidDataException($"it has no tensor '{missing}'.");

        OpsetUpgrade.Apply(model, MinOpset);
        model.Proto.IrVersion = Math.Max(model.Proto.IrVersion, MinIrVersion);

        var branches = new ShapeBranches(model, probe);
        branches.Inline(FindPath);
        TrainingMode.Reset(model.Graph);
        PoolBeforeRelu(model.Graph, FindPath());

        var forward = new ForwardGraph(model, FindPath(), probe);
        var dropouts = forward.Path.AllNodes.Where(node => node.OpType == "Dropout").ToList();
        var composites = forward.Path.Nodes.Where(Decompositions.Has).ToList();
        dropouts.ForEach(node =>
            TrainingMode.RewriteDropout(new ForwardNode(forward, node), dropout)
        );
        composites.ForEach(node => Decompositions.Apply(new ForwardNode(forward, node)));
        if (dropouts.Count + composites.Count > 0)
            forward = new ForwardGraph(model, FindPath(), probe);

        var updated = TrainingMode.UseBatchStatistics(forward, statistics);
        var seed = branches.Guard(forward[loss].Constant(1)).Apply("Expand", forward.ShapeOf(loss));
        var gradients = Propagate(forward, loss, seed);

        foreach (var name in parameters)
            AddOutput(
                forward,
                GradientOf(name),
                gradients.GetValueOrDefault(name) ?? forward.ZerosLike(name)
            );
        foreach (var name in statistics)
            AddOutput(forward, StatisticOf(name), updated[name]);

        // The rules write the gradients of all inputs, and rely on this to remove those that no parameter needs.
        model.Graph.KeepOnly([.. model.Graph.Output.Select(output => output.Name), .. parameters]);

        GradientPath FindPath()
        {
            var path = new GradientPath(model.Graph, [loss], parameters);
            return GradientSupport.FindObstacle(path) is { } obstacle
                ? throw new InvalidDataException($"{obstacle}.")
                : path;
        }
    }

    /// <summary>The two operators commute, and the ReLU and its gradient are cheaper on the pooled tensor.</summary>
    private static void PoolBeforeRelu(GraphProto graph, GradientPath path)
    {
        var writer = new GraphWriter(graph);
        foreach (
            var node in path.Nodes.Where(node => node is { OpType: "MaxPool", Output.Count: 1 })
        )
        {
            if (
                path.Index.ProducerOf(node.Input[0]) is not { OpType: "Relu" } relu
                || path.Index.UsesOf(node.Input[0]).Skip(1).Any()
            )
                continue;

            node.Input[0] = writer.Node("MaxPool", relu.Input, node.Attribute);
            node.OpType = "Relu";
            node.Attribute.Clear();
        }
    }

    private static Dictionary<string, Symbol> Propagate(
        ForwardGraph forward,
        string loss,
        Symbol seed
    )
    {
        Dictionary<string, Symbol> gradients = new() { [loss] = seed };
        foreach (var node in forward.Path.Nodes.Reverse())
        {
            if (!node.Output.Any(gradients.ContainsKey))
                continue;

            var op = new ForwardNode(forward, node)
            {
                Gradients = [.. node.Output.Select(name => gradients.GetValueOrDefault(name))],
            };
            var results = RuleTable.Rules[node.OpType](op);
            foreach (var (i, input) in GradientPath.DifferentiableInputs(node).Index())
            {
                if (!forward.Path.IsActive(input) || !op[i].Type.IsFloat())
                    continue;

                var gradient = results.ElementAtOrDefault(i)
                    ?? throw new InvalidDataException(
                        $"{node.Describe()} cannot be differentiated with respect to its input '{input}'."
                    );
                gradients[input] = gradients.TryGetValue(input, out var sum)
                    ? sum + gradient
                    : gradient;
            }
        }
        return gradients;
    }

    private static void AddOutput(ForwardGraph forward, string name, Symbol value)
    {
        forward.Writer.Node("Identity", [value.Name], output: name);
        forward.Graph.Output.Add((value with { Name = name }).Declare());
    }
}
