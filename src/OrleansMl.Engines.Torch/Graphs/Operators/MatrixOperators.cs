using OrleansMl.Contracts;
using TorchSharp;
using static TorchSharp.torch;
using F = TorchSharp.torch.nn.functional;

namespace OrleansMl.Engines.Torch.Graphs.Operators;

/// <summary>Matrix products.</summary>
internal static class MatrixOperators
{
    public static Tensor MatMul(NodeCall op) => Multiply(op.Lower(op[0]), op.Lower(op[1]));

    public static Tensor Gemm(NodeCall op)
    {
        var a = op.Lower(op[0]);
        var b = op.Lower(op[1]);
        a = op.Flag("transA") ? a.t() : a;
        b = op.Flag("transB") ? b.t() : b;
        var alpha = (float)op.Float("alpha", 1);
        if (op.LowerOptional(2) is { } c)
            return c.addmm(a, b, (float)op.Float("beta", 1), alpha);

        return alpha == 1 ? a.mm(b) : a.mm(b) * alpha;
    }

    public static Tensor Einsum(NodeCall op) =>
        einsum(op.Text("equation", ""), Array.ConvertAll(op.All, op.Lower));

    /// <summary>Computes a product and adds a bias, in one kernel if they form a linear layer.</summary>
    internal static Tensor Linear(NodeCall op)
    {
        var x = op.Lower(op[0]);
        var weight = op.Lower(op[1]);
        var bias = op[2];
        return
            x.ndim > 1
            && op.Value(1).Shape is [_, var columns]
            && op.Value(2).Shape is [var length]
            && length == columns
            ? F.linear(x, weight.t(), op.Lower(bias))
            : Multiply(x, weight) + bias;
    }

    /// <summary>Multiplies like <c>numpy.matmul</c>. TorchSharp's <c>matmul</c> aborts the process on any error, even a failed allocation.</summary>
    internal static Tensor Multiply(Tensor left, Tensor right)
    {
        if (left.ndim == 0 || right.ndim == 0)
            throw new InvalidInputException("A factor of a matrix product is a scalar.");
        if (right.ndim == 1)
            return Multiply(left, right.unsqueeze(1)).squeeze(-1);
        if (left.ndim == 1)
            return Multiply(left.unsqueeze(0), right).squeeze(-2);
        if (right.ndim == 2)
            return F.linear(left, right.t());

        var batch = GraphTensors.Broadcast(left.shape[..^2], right.shape[..^2]);
        return Stack(left).bmm(Stack(right)).reshape([.. batch, left.shape[^2], right.shape[^1]]);

        Tensor Stack(Tensor x) =>
            x.expand([.. batch, .. x.shape[^2..]]).reshape([batch.Product(), .. x.shape[^2..]]);
    }
}
