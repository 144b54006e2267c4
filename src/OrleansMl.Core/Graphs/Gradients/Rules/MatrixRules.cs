namespace OrleansMl.Core.Graphs.Gradients.Rules;

/// <summary>Gradients of matrix products.</summary>
internal static class MatrixRules
{
    public static Dictionary<string, Func<ForwardNode, Symbol?[]>> All =>
        new()
        {
            ["Einsum"] = EinsumRule.Differentiate,
            ["Gemm"] = Gemm,
            ["MatMul"] = MatMul,
        };

    private static Symbol?[] Gemm(ForwardNode op)
    {
        var a = op[0];
        var b = op[1];
        var gradient = op.Gradient * op.Float("alpha", 1);
        var transposeA = op.Flag("transA");
        var transposeB = op.Flag("transB");
        return
        [
            transposeA
                ? b.Gemm(gradient, transposeB, transposeB: true)
                : gradient.Gemm(b, transposeB: !transposeB),
            transposeB
                ? gradient.Gemm(a, transposeA: true, transposeA)
                : a.Gemm(gradient, !transposeA),
            op.Has(2) ? op.Unbroadcast(2, op.Gradient) * op.Float("beta", 1) : null,
        ];
    }

    private static Symbol[] MatMul(ForwardNode op)
    {
        var a = op[0];
        var b = op[1];
        var gradient = op.Gradient;
        switch (op.Rank(0), op.Rank(1))
        {
            case (_, 1):
                return
                [
                    gradient.Unsqueeze(-1) * b,
                    gradient.Reshape(1, -1).MatMul(a.Flatten(-1)).Reshape(-1),
                ];

            // A linear layer: one product over all rows replaces one per example and their sum.
            case (_, 2):
                var rows = gradient.Flatten(-1);
                return
                [
                    rows.Gemm(b, transposeB: true)
                        .Reshape(gradient.Shape().Slice(0, -1), op.Shape(1).At(0)),
                    a.Flatten(-1).Gemm(rows, transposeA: true),
                ];

            case (1, _):
                return
                [
                    (b * gradient.Unsqueeze(-2))
                        .Sum([.. ForwardNode.Axes(0, op.Rank(1) - 2), -1])
                        .Reshape(-1),
                    a.Unsqueeze(1) * gradient.Unsqueeze(-2),
                ];

            default:
                return
                [
                    SumOverBatch(0, gradient.MatMul(Transposed(1))),
                    SumOverBatch(1, Transposed(0).MatMul(gradient)),
                ];
        }

        Symbol Transposed(int input) =>
            op[input].SwapAxes(op.Rank(input), op.Rank(input) - 2, op.Rank(input) - 1);

        Symbol SumOverBatch(int input, Symbol product) =>
            op.Unbroadcast(
                input,
                product,
                [.. op.SampleOutputShape[..^2], .. op.SampleShape(input)[^2..]]
            );
    }
}
