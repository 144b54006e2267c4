using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Core.Graphs;

/// <summary>Finds the producer and the consumers of each tensor. It is a snapshot: create another after editing the graph.</summary>
public sealed class GraphIndex
{
    private readonly GraphProto _graph;
    private readonly Dictionary<string, NodeProto> _producers = [];
    private readonly Dictionary<string, TensorProto> _initializers = [];
    private readonly Dictionary<string, ValueInfoProto> _declared = [];
    private readonly ILookup<string, (NodeProto Node, int Input)> _uses;
    private readonly Lazy<ILookup<string, (NodeProto Node, int Input)>> _directUses;

    /// <summary>Indexes a graph.</summary>
    /// <exception cref="InvalidDataException">Two nodes compute the same tensor.</exception>
    public GraphIndex(GraphProto graph)
    {
        ArgumentNullException.ThrowIfNull(graph);
        _graph = graph;
        foreach (var tensor in graph.Initializer)
            _initializers[tensor.Name] = tensor;
        foreach (var value in graph.ValueInfo.Concat(graph.Output).Concat(graph.Input))
            _declared[value.Name] = value;

        foreach (var node in graph.Node)
        {
            foreach (var output in node.Output.Where(name => name.Length > 0))
            {
                if (_initializers.ContainsKey(output) || !_producers.TryAdd(output, node))
                    throw new InvalidDataException($"the tensor '{output}' is defined twice.");
            }
        }

        _uses = graph
            .Node.SelectMany(node =>
                node.Input.Concat(node.AllInputs().Except(node.Input))
                    .Select((name, input) => (Name: name, Use: (node, input)))
            )
            .ToLookup(pair => pair.Name, pair => pair.Use);
        _directUses = new(() =>
            graph
                .Node.SelectMany(OnnxNodes.WithNested)
                .SelectMany(node =>
                    node.Input.Select((name, input) => (Name: name, Use: (node, input)))
                )
                .ToLookup(pair => pair.Name, pair => pair.Use)
        );
    }

    /// <summary>The names of all tensors.</summary>
    public IEnumerable<string> Names =>
        _producers.Keys.Concat(_initializers.Keys).Concat(_graph.Input.Select(input => input.Name));

    /// <summary>Returns the node that computes a tensor; null for an input or an initializer.</summary>
    public NodeProto? ProducerOf(string tensor) => _producers.GetValueOrDefault(tensor);

    /// <summary>Returns the initializer of a name, or null.</summary>
    public TensorProto? InitializerOf(string tensor) => _initializers.GetValueOrDefault(tensor);

    /// <summary>Returns the type and shape that the file declares for a tensor, or null.</summary>
    public ValueInfoProto? DeclarationOf(string tensor) => _declared.GetValueOrDefault(tensor);

    /// <summary>Returns the nodes that read a tensor, with the position of the input. A subgraph's use has a position past the node's inputs.</summary>
    public IEnumerable<(NodeProto Node, int Input)> UsesOf(string tensor) => _uses[tensor];

    /// <summary>Returns the nodes that some tensors depend on, in an order in which they can run.</summary>
    /// <param name="outputs">The tensors to compute.</param>
    /// <param name="given">Tensors whose values are supplied, so that their producers are not needed.</param>
    /// <exception cref="InvalidDataException">The graph has a cycle.</exception>
    public IReadOnlyList<NodeProto> NodesFor(
        IEnumerable<string> outputs,
        IEnumerable<string>? given = null
    )
    {
        HashSet<string> supplied = [.. given ?? []];
        var isFinished = new Dictionary<NodeProto, bool>(ReferenceEqualityComparer.Instance);
        var pending = new Stack<(NodeProto Node, bool IsExpanded)>();
        List<NodeProto> order = [];

        // An explicit stack, because a chain of nodes can be deeper than the call stack.
        Push(outputs);
        while (pending.TryPop(out var next))
        {
            if (next.IsExpanded)
            {
                isFinished[next.Node] = true;
                order.Add(next.Node);
            }
            else if (isFinished.TryAdd(next.Node, value: false))
            {
                pending.Push((next.Node, true));
                Push(next.Node.AllInputs());
            }
            else if (!isFinished[next.Node])
                throw new InvalidDataException(
                    $"{next.Node.Describe()} depends on its own output."
                );
        }
        return order;

        void Push(IEnumerable<string> tensors)
        {
            foreach (var tensor in tensors.Reverse())
            {
                if (!supplied.Contains(tensor) && ProducerOf(tensor) is { } producer)
                    pending.Push((producer, false));
            }
        }
    }

    /// <summary>Returns the nodes that have a tensor as an input, including those inside subgraphs.</summary>
    internal IEnumerable<(NodeProto Node, int Input)> DirectUsesOf(string tensor) =>
        _directUses.Value[tensor];
}
