using OrleansMl.Core.Graphs;
using OrleansMl.Engines.Torch.Graphs.Operators;
using static OrleansMl.Engines.Torch.Graphs.Fusion.FusionGraph;

namespace OrleansMl.Engines.Torch.Graphs.Fusion;

/// <summary>Fusion rules for activation functions.</summary>
internal static class ActivationFusion
{
    private const double GeluCubicCoefficient = 0.044715;

    /// <summary>Fuses x/2 · (1 + erf(x/√2)) and its tanh approximation, however the products are grouped.</summary>
    public static GraphNode? Gelu(FusionGraph graph, GraphNode node)
    {
        if (graph.Product(node) is not (0.5, [var left, var right]))
            return null;

        foreach (var (x, sum) in new[] { (left, right), (right, left) })
        {
            var curve = Operands(graph.Inner(sum), "Add")
                .Where(pair => graph.Number(pair.First) == 1)
                .Select(pair => graph.Inner(pair.Second))
                .FirstOrDefault();
            if (
                curve is not { Inputs: [var argument] }
                || graph.Product(argument) is not (var scale, [var scaled])
            )
                continue;

            var isExact = curve.Kind == "Erf" && scaled == x && IsNear(scale, Math.Sqrt(0.5));
            if (
                isExact
                || (
                    curve.Kind == "Tanh"
                    && IsNear(scale, Math.Sqrt(2 / Math.PI))
                    && IsCubic(graph, scaled, x)
                )
            )
                return Replace(node, "FusedGelu", [x], op =>
                    ActivationOperators.ApplyGelu(op[0], !isExact)
                );
        }
        return null;
    }

    /// <summary>Fuses x · sigmoid(x) into SiLU, and x · hardsigmoid(x) into hard swish.</summary>
    public static GraphNode? SelfGated(FusionGraph graph, GraphNode node)
    {
        foreach (var (x, other) in Operands(node, "Mul"))
        {
            if (graph.Inner(other) is not { Inputs: [var argument] } gate || argument != x)
                continue;
            if (gate.Kind == "Sigmoid")
                return Replace(node, "FusedSilu", [x], op => op[0].silu());
            if (
                gate.Kind == "HardSigmoid"
                && ActivationOperators.IsTorchHardSigmoid(
                    gate.Source.Find("alpha")?.F ?? 0,
                    gate.Source.Find("beta")?.F ?? 0.5
                )
            )
                return Replace(node, "HardSwish", [x], ActivationOperators.HardSwish);
        }
        return null;
    }

    /// <summary>Lets a ReLU overwrite a new tensor that neither another node nor its producer's gradient reads.</summary>
    public static GraphNode? InPlaceRelu(FusionGraph graph, GraphNode node) =>
        node is { Kind: "Relu", Inputs: [var x] }
        && graph.Inner(x)
            is { IsStable: false, Kind: "Conv" or "BatchNormalization" or "Add" or "Gemm" } producer
        && producer.Outputs[0] == x
            ? Replace(node, "Relu", [x], op => op[0].relu_())
            : null;

    private static bool IsCubic(FusionGraph graph, string sum, string x) =>
        Operands(graph.Inner(sum), "Add")
            .Any(pair =>
                pair.First == x
                && graph.Product(pair.Second) is var (coefficient, factors)
                && IsNear(coefficient, GeluCubicCoefficient)
                && factors.SequenceEqual([x, x, x])
            );
}
