using OrleansMl.Engines.Torch.Graphs.Operators;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Graphs.Fusion;

/// <summary>The nodes before the one that a fusion rule is looking at.</summary>
internal sealed class FusionGraph(
    IReadOnlyList<GraphNode> nodes,
    IReadOnlyDictionary<string, GraphValue> held,
    IReadOnlyList<string> outputs
)
{
    /// <summary>The longest chain of products that a pattern contains.</summary>
    private const int MaxProductDepth = 4;

    private readonly Dictionary<string, GraphNode> _producers = [];
    private readonly HashSet<string> _outputs = [.. outputs];
    private readonly Dictionary<string, int> _uses = nodes
        .SelectMany(node => node.Inputs.Distinct())
        .CountBy(name => name)
        .ToDictionary();

    /// <summary>Returns a node that computes the output of <paramref name="last"/> with a fused function.</summary>
    public static GraphNode Replace(
        GraphNode last,
        string kind,
        string[] inputs,
        Func<NodeCall, Tensor> function
    ) => last with { Kind = kind, Inputs = inputs, Run = OperatorTable.Adapt(function) };

    /// <summary>Returns whether a constant of a pattern has its expected value, which exporters round differently.</summary>
    public static bool IsNear(double? value, double expected) =>
        value is { } given && Math.Abs((given / expected) - 1) < 1e-5;

    /// <summary>Makes a node visible to the rules, and returns it.</summary>
    public GraphNode Add(GraphNode node)
    {
        foreach (var output in node.Outputs.Where(name => name.Length > 0))
            _producers[output] = node;
        return node;
    }

    /// <summary>Returns the node that computes a tensor; null if the caller asked for the tensor, whose gradient must then pass through it.</summary>
    public GraphNode? Producer(string name) =>
        _outputs.Contains(name) ? null : _producers.GetValueOrDefault(name);

    /// <summary>Returns the node that computes a tensor, if only one node reads it.</summary>
    public GraphNode? Inner(string name) => UsesOf(name) == 1 ? Producer(name) : null;

    /// <summary>Returns the number of nodes that read a tensor.</summary>
    public int UsesOf(string name) => _uses.GetValueOrDefault(name);

    /// <summary>Returns the value of a floating-point constant with one element, or null.</summary>
    public double? Number(string name) =>
        Constant(name) is { Items: [{ ndim: <= 1 } x] } value
        && x.numel() == 1
        && x.is_floating_point()
            ? value.ToNumbers()[0]
            : null;

    /// <summary>Returns a constant, or null.</summary>
    public GraphValue? Constant(string name) =>
        held.GetValueOrDefault(name) is { IsParameter: false } value ? value : null;

    /// <summary>Returns whether a tensor is a constant or a parameter with one dimension.</summary>
    public bool IsVector(string name) => held.GetValueOrDefault(name) is { Items: [{ ndim: 1 }] };

    /// <summary>Returns whether a tensor depends only on constants and shapes.</summary>
    public bool IsStable(string name) =>
        Constant(name) is not null || _producers.GetValueOrDefault(name) is { IsStable: true };

    /// <summary>Returns a commutative node's two operands in both orders; nothing if it is not of the given kind.</summary>
    public static IEnumerable<(string First, string Second)> Operands(
        GraphNode? node,
        string kind
    ) =>
        node is { Inputs: [var left, var right] } && node.Kind == kind
            ? [(left, right), (right, left)]
            : [];

    /// <summary>Flattens nested products and divisions by constants into a coefficient and the remaining factors.</summary>
    public (double Coefficient, string[] Factors) Product(GraphNode node) =>
        Product(node, node.Outputs[0], MaxProductDepth);

    /// <summary>Flattens the product that a tensor is, which may be just the tensor.</summary>
    public (double Coefficient, string[] Factors) Product(string name) =>
        Product(Inner(name), name, MaxProductDepth);

    private (double Coefficient, string[] Factors) Product(GraphNode? node, string name, int depth)
    {
        if (Number(name) is { } constant)
            return (constant, []);

        switch (depth == 0 ? null : node)
        {
            case { Kind: "Mul", Inputs: [var left, var right] }:
                var first = Operand(left);
                var second = Operand(right);
                return (
                    first.Coefficient * second.Coefficient,
                    [.. first.Factors, .. second.Factors]
                );
            case { Kind: "Div", Inputs: [var left, var right] } when Number(right) is { } divisor:
                var dividend = Operand(left);
                return (dividend.Coefficient / divisor, dividend.Factors);
            case { Kind: "Pow", Inputs: [var left, var right] }
                when Constant(right) is { Items: [{ ndim: <= 1 }] } power
                    && power.ToNumbers() is [2 or 3] and [var exponent]:
                return (1, [.. Enumerable.Repeat(left, (int)exponent)]);
            default:
                return (1, [name]);
        }

        (double Coefficient, string[] Factors) Operand(string operand) =>
            Product(Inner(operand), operand, depth - 1);
    }
}
