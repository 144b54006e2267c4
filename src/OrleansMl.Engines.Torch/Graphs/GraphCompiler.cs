using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Engines.Torch.Graphs.Fusion;
using OrleansMl.Engines.Torch.Graphs.Memory;
using OrleansMl.Engines.Torch.Graphs.Operators;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Graphs;

/// <summary>Compiles a graph: selects the needed nodes, folds those that read only constants, and fuses patterns among the rest.</summary>
internal sealed class GraphCompiler : IDisposable
{
    /// <summary>Larger floating-point constants are weights, and move to the device at once.</summary>
    private const int MaxHostElements = 1024;

    private const double DefaultDropoutRatio = 0.5;

    private readonly GraphIndex _index;
    private readonly RunMode _mode;
    private readonly IReadOnlyDictionary<string, torch.Tensor> _parameters;
    private readonly HashSet<string> _inputs;
    private readonly GraphMemory _memory;
    private readonly List<GraphNode> _nodes = [];

    /// <summary>The constants and parameters that are loaded.</summary>
    private readonly Dictionary<string, GraphValue> _held = [];

    /// <summary>The outputs of the remaining nodes, with whether each is stable.</summary>
    private readonly Dictionary<string, bool> _computed = [];

    private readonly List<GraphProgram> _subgraphs = [];
    private Dictionary<string, int> _uses = [];

    private GraphCompiler(
        GraphProto graph,
        IReadOnlyList<string> inputs,
        IReadOnlyDictionary<string, torch.Tensor> parameters,
        RunMode mode,
        GraphMemory memory
    )
    {
        _index = new GraphIndex(graph);
        _parameters = parameters;
        _mode = mode;
        _inputs = [.. inputs];
        _memory = memory;
    }

    /// <summary>Compiles the model's main graph or one of its subgraphs.</summary>
    /// <exception cref="InvalidDataException">The graph is malformed, or needs an unsupported operator.</exception>
    public static GraphProgram Compile(
        GraphProto graph,
        IReadOnlyList<string> inputs,
        IReadOnlyList<string> outputs,
        IReadOnlyDictionary<string, torch.Tensor> parameters,
        RunMode mode,
        GraphMemory? memory = null
    )
    {
        if (inputs.Contains("") || outputs.Contains(""))
            throw new InvalidDataException(
                $"an input or output of the graph '{graph.Name}' has no name."
            );

        using var compiler = new GraphCompiler(graph, inputs, parameters, mode, memory ?? new());
        return compiler.Compile(inputs, outputs);
    }

    /// <summary>Frees whatever no program has taken over.</summary>
    public void Dispose()
    {
        foreach (var value in _held.Values)
            value.Dispose();
        _subgraphs.ForEach(subgraph => subgraph.Dispose());
    }

    private static bool IsRandom(NodeProto node) =>
        node.WithNested()
            .Any(each =>
                each.OpType is "Dropout" or "Bernoulli"
                || each.OpType.StartsWith("Random", StringComparison.Ordinal)
            );

    private GraphProgram Compile(IReadOnlyList<string> inputs, IReadOnlyList<string> outputs)
    {
        var sources = _index.NodesFor(outputs, inputs);
        if (
            sources.Select(GraphSupport.FindObstacle).OfType<string>().FirstOrDefault() is
            { } obstacle
        )
            throw new InvalidDataException($"{obstacle}.");

        _uses = sources
            .SelectMany(OnnxNodes.AllInputs)
            .Concat(outputs)
            .CountBy(name => name)
            .ToDictionary();
        foreach (var node in sources.Select(FoldOrKeep).OfType<GraphNode>())
            _nodes.Add(node);
        foreach (var output in outputs)
            Load(output);

        var fused = GraphFuser.Fuse(_nodes, _held, outputs);
        var used = fused
            .SelectMany(node => node.Inputs)
            .Concat(outputs)
            .Distinct()
            .Where(_held.ContainsKey);
        var held = used.ToDictionary(name => name, name => _held[name]);
        var program = new GraphProgram(fused, inputs, outputs, held);

        foreach (var name in held.Keys)
            _held.Remove(name);
        _subgraphs.Clear();
        return program;
    }

    /// <summary>Computes a node that reads only constants and returns null, or returns the node to run.</summary>
    private GraphNode? FoldOrKeep(NodeProto source)
    {
        var read = source.AllInputs().ToList();
        read.ForEach(Load);
        var node = Translate(source, read);
        var isDeterministic = !IsRandom(source);
        if (isDeterministic && read.TrueForAll(IsConstant))
        {
            Fold(node);
            read.ForEach(Release);
            return null;
        }

        var isStable =
            node.ReadsOnlyShape
            || (
                isDeterministic
                && read.TrueForAll(name => IsConstant(name) || _computed.GetValueOrDefault(name))
            );
        foreach (var output in node.Outputs)
            _computed[output] = isStable;
        return node with { IsStable = isStable };
    }

    private GraphNode Translate(NodeProto source, List<string> read)
    {
        string[] captured = [.. read.Skip(source.Input.Count(name => name.Length > 0)).Distinct()];
        string[] outputs =
        [
            .. source.Output.Select(name =>
                _uses.ContainsKey(name) && !_inputs.Contains(name) ? name : ""
            ),
        ];
        var run = OperatorTable.Functions[source.OpType];

        // Under another name, no fusion rule looks through the node.
        var kind = source.StopsGradient() ? GraphNode.StopKind : source.OpType;
        return new GraphNode(source, kind, [.. source.Input, .. captured], outputs, run)
        {
            Subgraphs = source
                .Attribute.Where(attribute => attribute.G is not null)
                .DistinctBy(attribute => attribute.Name)
                .ToDictionary(
                    attribute => attribute.Name,
                    attribute => CompileSubgraph(attribute.G, captured)
                ),
            DropoutRatio = source.OpType == "Dropout" ? DropoutRatioOf(source) : 0,
        };
    }

    private GraphProgram CompileSubgraph(GraphProto graph, string[] captured)
    {
        var program = Compile(
            graph,
            [.. graph.Input.Select(input => input.Name), .. captured],
            [.. graph.Output.Select(output => output.Name)],
            new Dictionary<string, torch.Tensor>(),
            _mode
        );
        _subgraphs.Add(program);
        return program;
    }

    // A ratio that is computed at run time counts as the default here, and is read by the operator.
    private double DropoutRatioOf(NodeProto node) =>
        node.Input is [_, var ratio, ..]
        && IsConstant(ratio)
        && _held[ratio].ToNumbers() is [var number]
            ? number
            : node.Find("ratio")?.F ?? DefaultDropoutRatio;

    private bool IsConstant(string name) => _held.GetValueOrDefault(name) is { IsParameter: false };

    private void Load(string name)
    {
        if (_inputs.Contains(name) || _computed.ContainsKey(name) || _held.ContainsKey(name))
            return;

        if (_parameters.TryGetValue(name, out var parameter))
        {
            _held[name] = new GraphValue(parameter) { IsParameter = true };
            return;
        }

        var proto = _index.InitializerOf(name)
            ?? throw new InvalidDataException(
                $"the tensor '{name}' is neither given nor computed."
            );
        if (_memory.Streamed.Contains(name))
        {
            Stream(proto);
            return;
        }

        using var scope = torch.NewDisposeScope();
        var tensor = GraphTensors.Load(_mode.Model, proto);
        var isWeight = tensor.is_floating_point() && tensor.numel() > MaxHostElements;
        _held[name] = new GraphValue(isWeight ? tensor.to(_mode.Device) : tensor);
    }

    private void Stream(TensorProto matrix)
    {
        using var scope = torch.NewDisposeScope();
        var rounded = _memory.HoldsBf16 ? $"{matrix.Name}/bf16" : null;
        if (rounded is not null)
            _held[rounded] = new GraphValue(
                GraphTensors
                    .Load(_mode.Model, matrix)
                    .to(torch.ScalarType.BFloat16)
                    .to(_mode.Device)
            );

        _nodes.Add(FrozenMatrices.NodeFor(matrix, rounded));
        _computed[matrix.Name] = false;
    }

    private void Fold(GraphNode node)
    {
        var inputs = Array.ConvertAll(node.Inputs, name => _held.GetValueOrDefault(name));
        foreach (var (i, result) in new NodeCall(node, inputs, _mode).Execute().Index())
        {
            if (node.Outputs.ElementAtOrDefault(i) is { Length: > 0 } name)
                _held[name] = result;
            else
                result.Dispose();
        }

        foreach (var subgraph in node.Subgraphs.Values)
        {
            _subgraphs.Remove(subgraph);
            subgraph.Dispose();
        }
    }

    /// <summary>Frees a constant after its last use, so that a weight and its folded form are not both kept.</summary>
    private void Release(string name)
    {
        if (--_uses[name] == 0 && _held.Remove(name, out var value))
            value.Dispose();
    }
}
