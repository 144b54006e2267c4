using TorchSharp;
using static TorchSharp.torch;
using F = TorchSharp.torch.nn.functional;

namespace OrleansMl.Engines.Torch.Graphs.Operators;

/// <summary>Activation functions and dropout.</summary>
internal static class ActivationOperators
{
    public static Tensor Relu(NodeCall op) => op[0].relu();

    public static Tensor Sigmoid(NodeCall op) => op[0].sigmoid();

    public static Tensor Tanh(NodeCall op) => op[0].tanh();

    public static Tensor HardSwish(NodeCall op) => op[0].hardswish();

    public static Tensor Softplus(NodeCall op) => op[0].softplus();

    public static Tensor Softsign(NodeCall op) => op[0] / (op[0].abs() + 1);

    public static Tensor Mish(NodeCall op) => op[0] * op[0].softplus().tanh();

    public static Tensor Swish(NodeCall op) => op[0] * (op[0] * op.Float("alpha", 1)).sigmoid();

    public static Tensor LeakyRelu(NodeCall op) => op[0].leaky_relu(op.Float("alpha", 0.01));

    public static Tensor PRelu(NodeCall op) => where(op[0].gt(0), op[0], op[0] * op[1]);

    public static Tensor ThresholdedRelu(NodeCall op) => op[0].threshold(op.Float("alpha", 1), 0);

    public static Tensor Elu(NodeCall op) => op[0].elu(op.Float("alpha", 1), 1, 1);

    public static Tensor Celu(NodeCall op) => op[0].celu(op.Float("alpha", 1));

    public static Tensor Selu(NodeCall op) =>
        op[0].elu(op.Float("alpha", 1.6732632423543772), op.Float("gamma", 1.0507009873554805), 1);

    public static Tensor Gelu(NodeCall op) =>
        ApplyGelu(op[0], op.Text("approximate", "none") == "tanh");

    public static Tensor HardSigmoid(NodeCall op) =>
        ApplyHardSigmoid(op[0], op.Float("alpha", 0.2), op.Float("beta", 0.5));

    public static Tensor Softmax(NodeCall op) => OverAxis(op, op[0], (x, axis) => x.softmax(axis));

    public static Tensor LogSoftmax(NodeCall op) =>
        OverAxis(op, op[0], (x, axis) => x.log_softmax(axis));

    // Files are stored for inference, so the pass decides, and the input training_mode is ignored.
    public static Tensor[] Dropout(NodeCall op)
    {
        var x = op[0];
        var ratio =
            !op.Mode.IsTraining ? 0
            : op.Has(1) ? op.Number(1)
            : op.Node.DropoutRatio;
        if (!op.Wants(1))
            return [ratio > 0 ? F.dropout(x, ratio) : x];

        var factors = F.dropout(ones_like(x), ratio, training: ratio > 0);
        return [x * factors, factors.ne(0)];
    }

    internal static Tensor ApplyGelu(Tensor x, bool isApproximate) =>
        isApproximate ? x.gelu(TorchSharp.Modules.GELU.Approximate.tanh) : x.gelu();

    internal static Tensor ApplyHardSigmoid(Tensor x, double alpha, double beta) =>
        IsTorchHardSigmoid(alpha, beta) ? x.hardsigmoid() : (x * alpha + beta).clamp(0, 1);

    internal static bool IsTorchHardSigmoid(double alpha, double beta) =>
        Math.Abs(alpha - (1.0 / 6)) < 1e-6 && beta == 0.5;

    /// <summary>Applies a softmax as the node specifies. Before opset 13, it spans all dimensions from the axis on.</summary>
    internal static Tensor OverAxis(NodeCall op, Tensor x, Func<Tensor, long, Tensor> function)
    {
        var axis = SoftmaxAxis(op, x.ndim);
        return op.Opset >= 13 || axis == x.ndim - 1
            ? function(x.Widened(), axis)
            : function(x.Widened().flatten(axis), axis).reshape(x.shape);
    }

    internal static int SoftmaxAxis(NodeCall op, long rank) =>
        GraphTensors.Axis(rank, op.Int("axis", op.Opset >= 13 ? -1 : 1));
}
