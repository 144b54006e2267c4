using OrleansMl.Core.Graphs;
using OrleansMl.Engines.Torch.Graphs.Operators;
using TorchSharp;
using static OrleansMl.Engines.Torch.Graphs.Fusion.FusionGraph;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Graphs.Fusion;

/// <summary>
/// Fuses dropout(softmax(Q·Kᵀ · scale + mask))·V. The fused node's inputs are Q, Kᵀ, V, the mask, and then the factors and divisors
/// of the scale, which exporters may compute from shapes.
/// </summary>
internal sealed class AttentionFusion
{
    private const int FirstFactor = 4;

    /// <summary>A score that is replaced by at most this has no weight, just like one that this is added to.</summary>
    private const double MaxFill = -1e9;

    private readonly FusionGraph _graph;
    private readonly List<(string Name, int Operand, bool Divides)> _factors = [];
    private string _mask = "";

    /// <summary>For a boolean mask: the value that hidden scores get, and whether the mask is true for them.</summary>
    private (double Value, bool WhereTrue)? _fill;
    private double _dropout;
    private bool _zeroesNaN;

    private AttentionFusion(FusionGraph graph) => _graph = graph;

    /// <summary>Matches the pattern backward from its last product.</summary>
    public static GraphNode? Attention(FusionGraph graph, GraphNode node) =>
        node is { Kind: "MatMul", Inputs.Length: 2 }
            ? new AttentionFusion(graph).Match(node)
            : null;

    private GraphNode? Match(GraphNode node)
    {
        if (FindSoftmax(node.Inputs[0]) is not { Kind: "Softmax", Inputs: [var scores] } softmax)
            return null;

        var products = SkipFactors(SkipMask(scores), operand: 2);
        if (_graph.Inner(products) is not { Kind: "MatMul", Inputs: [var query, var key] })
            return null;

        query = SkipFactors(query, operand: 0);
        key = SkipFactors(key, operand: 1);
        string[] inputs =
        [
            query,
            key,
            node.Inputs[1],
            _mask,
            .. _factors.Select(factor => factor.Name),
        ];
        return Replace(
            node with
            {
                Source = softmax.Source,
                DropoutRatio = _dropout,
            },
            "FusedAttention",
            inputs,
            Run
        );
    }

    private GraphNode? FindSoftmax(string weights)
    {
        var node = _graph.Inner(weights);
        if (
            node is { Kind: "Dropout", Inputs: [var dropped, .. var rest] }
            && node.Outputs.Skip(1).All(name => name.Length == 0)
        )
        {
            if (rest is [{ Length: > 0 } ratio, ..] && _graph.Constant(ratio) is null)
                return null;

            _dropout = node.DropoutRatio;
            node = _graph.Inner(dropped);
        }
        while (
            node is { Kind: "Identity" }
            || (node is { Kind: "Cast" } && node.Source.Integer("to") == 1)
        )
            node = node.Inputs is [var input] ? _graph.Inner(input) : null;

        // PyTorch exports zeros for a row in which every key is masked, which is what the fused kernel computes.
        _zeroesNaN =
            node is { Kind: "Where", Inputs: [var isNaN, var zero, var kept] }
            && _graph.Number(zero) == 0
            && _graph.Inner(isNaN) is { Kind: "IsNaN", Inputs: [var tested] }
            && tested == kept
            && _graph.UsesOf(kept) == 2;
        return _zeroesNaN ? _graph.Producer(node!.Inputs[2]) : node;
    }

    private string SkipMask(string scores)
    {
        var node = _graph.Inner(scores);
        foreach (var (products, mask) in Operands(node, "Add").Where(pair => IsProduct(pair.First)))
        {
            _mask = mask;
            return products;
        }
        if (node is not { Kind: "Where", Inputs: [var condition, var whenTrue, var whenFalse] })
            return scores;

        var hidesTrue = _graph.Number(whenTrue) is not null;
        if (_graph.Number(hidesTrue ? whenTrue : whenFalse) is not (<= MaxFill and var value))
            return scores;

        _mask = condition;
        _fill = (value, hidesTrue);
        return hidesTrue ? whenFalse : whenTrue;
    }

    private bool IsProduct(string name) =>
        _graph.Inner(new AttentionFusion(_graph).SkipFactors(name, operand: 2))
            is { Kind: "MatMul" };

    /// <summary>Records the stable factors of Q (operand 0), Kᵀ (1) or their product (2), and returns the unscaled tensor.</summary>
    private string SkipFactors(string name, int operand)
    {
        while (
            _graph.Inner(name)
                is { Kind: "Mul" or "Div", IsStable: false, Inputs: [var left, var right] } node
        )
        {
            if (node.Kind == "Mul" && _graph.IsStable(left))
                (left, right) = (right, left);
            if (!_graph.IsStable(right))
                break;

            _factors.Add((right, operand, node.Kind == "Div"));
            name = left;
        }
        return name;
    }

    private Tensor Run(NodeCall op)
    {
        var dropout = op.Mode.IsTraining ? _dropout : 0;
        var mask = op.Optional(3);
        if (_fill is var (value, whereTrue))
            mask = zeros_like(mask!, ScalarType.Float32)
                .masked_fill(whereTrue ? mask! : mask!.logical_not(), value);

        if (!FitsKernel(op, mask))
            return RunInSteps(op, mask, dropout);

        var scale = _factors
            .Select(
                (factor, i) =>
                    factor.Divides ? 1 / op.Number(FirstFactor + i) : op.Number(FirstFactor + i)
            )
            .Aggregate(1.0, (product, factor) => product * factor);
        if (op[0].ndim == 4)
            return AttentionOperators.Attend(
                op.Lower(op[0]),
                op.Lower(op[1]).transpose(2, 3),
                op.Lower(op[2]),
                scale,
                mask,
                dropout
            );

        var q = op.Lower(op[0]).unsqueeze(0);
        var k = op.Lower(op[1]).transpose(1, 2).unsqueeze(0);
        var v = op.Lower(op[2]).unsqueeze(0);
        return AttentionOperators.Attend(q, k, v, scale, mask, dropout).squeeze(0);
    }

    // Ranks and shapes are known only at run time.
    private bool FitsKernel(NodeCall op, Tensor? mask)
    {
        var q = op.Value(0).Shape;
        var k = op.Value(1).Shape;
        var v = op.Value(2).Shape;
        if (
            q.Length is not (3 or 4)
            || k.Length != q.Length
            || v.Length != q.Length
            || q.Concat(k).Concat(v).Contains(0)
        )
            return false;

        long[] scores = [.. q[..^1], k[^1]];
        return ActivationOperators.SoftmaxAxis(op, q.Length) == q.Length - 1
            && k.SequenceEqual([.. q[..^2], q[^1], k[^1]])
            && v.AsSpan(..^1).SequenceEqual([.. q[..^2], k[^1]])
            && (mask is null || GraphTensors.Broadcast(scores, mask.Sizes()).SequenceEqual(scores))
            && Enumerable.Range(FirstFactor, _factors.Count).All(op.IsNumber);
    }

    private Tensor RunInSteps(NodeCall op, Tensor? mask, double dropout)
    {
        var scores = Scale(
            MatrixOperators.Multiply(op.Lower(Scale(op[0], 0)), op.Lower(Scale(op[1], 1))),
            2
        );
        var weights = ActivationOperators.OverAxis(
            op,
            mask is null ? scores : scores + mask,
            (x, axis) => x.softmax(axis)
        );
        if (_zeroesNaN)
            weights = weights.masked_fill(weights.isnan(), 0);
        return MatrixOperators.Multiply(
            op.Lower(dropout > 0 ? nn.functional.dropout(weights, dropout) : weights),
            op.Lower(op[2])
        );

        Tensor Scale(Tensor x, int operand)
        {
            foreach (
                var (i, factor) in _factors.Index().Where(each => each.Item.Operand == operand)
            )
                x = factor.Divides ? x / op[FirstFactor + i] : x * op[FirstFactor + i];
            return x;
        }
    }
}
