using TorchSharp;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Graphs.Operators;

/// <summary>Arithmetic, comparisons and logic, with broadcasting.</summary>
internal static class ElementwiseOperators
{
    public static Tensor Abs(NodeCall op) => op[0].abs();

    public static Tensor Acos(NodeCall op) => op[0].acos();

    public static Tensor Acosh(NodeCall op) => op[0].acosh();

    public static Tensor Asin(NodeCall op) => op[0].asin();

    public static Tensor Asinh(NodeCall op) => op[0].asinh();

    public static Tensor Atan(NodeCall op) => op[0].atan();

    public static Tensor Atanh(NodeCall op) => op[0].atanh();

    public static Tensor Ceil(NodeCall op) => op[0].ceil();

    public static Tensor Cos(NodeCall op) => op[0].cos();

    public static Tensor Cosh(NodeCall op) => op[0].cosh();

    public static Tensor Erf(NodeCall op) => op[0].erf();

    public static Tensor Floor(NodeCall op) => op[0].floor();

    public static Tensor Neg(NodeCall op) => op[0].neg();

    public static Tensor Round(NodeCall op) => op[0].round();

    public static Tensor Sign(NodeCall op) => op[0].sign();

    public static Tensor Sin(NodeCall op) => op[0].sin();

    public static Tensor Sinh(NodeCall op) => op[0].sinh();

    public static Tensor Tan(NodeCall op) => op[0].tan();

    public static Tensor IsNaN(NodeCall op) => op[0].isnan();

    public static Tensor Exp(NodeCall op) => op[0].Widened().exp();

    public static Tensor Log(NodeCall op) => op[0].Widened().log();

    public static Tensor Reciprocal(NodeCall op) => op[0].Widened().reciprocal();

    public static Tensor Sqrt(NodeCall op) => op[0].Widened().sqrt();

    public static Tensor Not(NodeCall op) => op[0].logical_not();

    public static Tensor BitwiseNot(NodeCall op) => op[0].bitwise_not();

    public static Tensor Add(NodeCall op) => op[0].add(op[1]);

    public static Tensor Sub(NodeCall op) => op[0].sub(op[1]);

    public static Tensor Mul(NodeCall op) => op[0].mul(op[1]);

    public static Tensor Equal(NodeCall op) => op[0].eq(op[1]);

    public static Tensor Greater(NodeCall op) => op[0].gt(op[1]);

    public static Tensor GreaterOrEqual(NodeCall op) => op[0].ge(op[1]);

    public static Tensor Less(NodeCall op) => op[0].lt(op[1]);

    public static Tensor LessOrEqual(NodeCall op) => op[0].le(op[1]);

    public static Tensor And(NodeCall op) => op[0].logical_and(op[1]);

    public static Tensor Or(NodeCall op) => op[0].logical_or(op[1]);

    public static Tensor Xor(NodeCall op) => op[0].logical_xor(op[1]);

    public static Tensor BitwiseAnd(NodeCall op) => op[0].bitwise_and(op[1]);

    public static Tensor BitwiseOr(NodeCall op) => op[0].bitwise_or(op[1]);

    public static Tensor BitwiseXor(NodeCall op) => op[0].bitwise_xor(op[1]);

    public static Tensor Div(NodeCall op) =>
        op[0].div(op[1], op[0].is_floating_point() ? RoundingMode.None : RoundingMode.trunc);

    public static Tensor Mod(NodeCall op) =>
        op.Flag("fmod") ? op[0].fmod(op[1]) : op[0].remainder(op[1]);

    public static Tensor Pow(NodeCall op)
    {
        var x = op[0].Widened();
        return x.is_floating_point() && x.ndim > 0 && op.IsNumber(1)
            ? x.pow(op.Number(1))
            : x.pow(op[1]).to(x.dtype);
    }

    public static Tensor Sum(NodeCall op) => op.All.Aggregate((left, right) => left.add(right));

    public static Tensor Mean(NodeCall op) => Sum(op).div(op.Values.Count);

    public static Tensor Max(NodeCall op) => op.All.Aggregate((left, right) => left.maximum(right));

    public static Tensor Min(NodeCall op) => op.All.Aggregate((left, right) => left.minimum(right));

    // A mask's fill value, FP32's lowest number, would become infinite in BF16.
    public static Tensor Where(NodeCall op) => where(op[0], op[1].Widened(), op[2].Widened());

    public static Tensor IsInf(NodeCall op) =>
        (
            op.Flag("detect_negative", otherwise: true),
            op.Flag("detect_positive", otherwise: true)
        ) switch
        {
            (true, true) => op[0].isinf(),
            (true, false) => op[0].isneginf(),
            (false, true) => op[0].isposinf(),
            _ => zeros_like(op[0], ScalarType.Bool),
        };

    public static Tensor Clip(NodeCall op)
    {
        var x = op[0];
        if (op.Opset < 11)
            return x.clamp(op.Float("min", float.MinValue), op.Float("max", float.MaxValue));

        // Constant bounds, as in ReLU6, have a cheaper gradient. TorchSharp's hardtanh returns its input.
        if (
            x.is_floating_point()
            && op.Has(1)
            && op.Has(2)
            && op.IsNumber(1)
            && op.IsNumber(2)
            && op.Number(1) < op.Number(2)
        )
            return x.clamp(op.Number(1), op.Number(2));

        return op.Has(1) || op.Has(2) ? x.clamp(op.Optional(1), op.Optional(2)) : x;
    }

    public static Tensor Cast(NodeCall op) => op[0].to(GraphTensors.TypeOf(op.Int("to")));

    public static Tensor CastLike(NodeCall op)
    {
        var type = op.Value(1).Tensor.dtype;
        return op.Value(0)
            .Tensor.to(op.Mode.IsMixed && type is ScalarType.BFloat16 ? ScalarType.Float32 : type);
    }
}
