using OrleansMl.Core.Graphs;
using OrleansMl.Engines.Torch.Graphs.Operators;
using TorchSharp;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Graphs.Fusion;

/// <summary>
/// Fuses an output layer with a task's cross-entropy. A language model's logits are its largest tensor, so a frozen layer computes them
/// only for labeled positions and a few classes at a time. The fused node's inputs are the features, the matrix, the bias, the
/// classes, and whether each position is labeled.
/// </summary>
internal static class CrossEntropyFusion
{
    public const string Kind = "FusedCrossEntropy";

    private const long MaxLogits = 1 << 22;
    private const long MinClasses = 256;
    private const long MaxClasses = 8192;

    /// <summary>Finite, so that classes whose logits are all −∞ add no NaN.</summary>
    private const double EmptyLogSum = -1e30;

    /// <summary>Matches where(labeled, −gather(log_softmax(x · W + b), classes), 0) over rows × positions × classes.</summary>
    public static GraphNode? CrossEntropy(FusionGraph graph, GraphNode node)
    {
        if (
            node is not { Kind: "Where", Inputs: [var isLabeled, var losses, var zero] }
            || graph.Number(zero) != 0
            || graph.Inner(losses) is not { Kind: "Neg", Inputs: [var flat] }
            || AlongAxis(graph.Inner(flat), "Flatten", 1) is not [var picked]
            || AlongAxis(graph.Inner(picked), "GatherElements", 2) is not [var logs, var classes]
            || AlongAxis(graph.Inner(logs), "LogSoftmax", 2) is not [var logits]
        )
            return null;

        var layer = graph.Inner(logits);
        while (
            layer is { Kind: "Identity" }
            || (layer is { Kind: "Cast" } && layer.Source.Integer("to") == 1)
        )
            layer = graph.Inner(layer.Inputs[0]);

        return
            layer is { Kind: "MatMul" or "FusedLinear", Inputs: [var x, var matrix, .. var bias] }
            ? FusionGraph.Replace(
                node,
                Kind,
                [x, matrix, bias.FirstOrDefault(""), classes, isLabeled],
                Run
            )
            : null;
    }

    private static string[]? AlongAxis(GraphNode? node, string kind, long axis) =>
        node?.Kind == kind && node.Source.Find("axis")?.I == axis ? node.Inputs : null;

    private static Tensor Run(NodeCall op)
    {
        var x = op[0];
        var matrix = op[1];
        var bias = op.Optional(2);
        var isLabeled = op[4];
        var classes = IndexOperators.Resolve(op, op.Value(3).Tensor, matrix.shape[^1]);
        var fits =
            x is { ndim: 3, dtype: not ScalarType.Float64 }
            && matrix
                is { ndim: 2, requires_grad: false, device_type: DeviceType.CPU or DeviceType.CUDA }
            && (bias is null || (!bias.requires_grad && bias.numel() == matrix.shape[1]))
            && isLabeled.shape.SequenceEqual(x.shape.AsSpan(..2))
            && classes.shape.SequenceEqual([.. isLabeled.shape, 1]);
        if (!fits)
        {
            var logits = (
                bias is null ? MatrixOperators.MatMul(op) : MatrixOperators.Linear(op)
            ).to(ScalarType.Float32);
            return logits
                .log_softmax(2)
                .gather(2, classes)
                .flatten(1)
                .neg()
                .masked_fill(isLabeled.logical_not(), 0);
        }

        var labeled = isLabeled.reshape(-1).nonzero().reshape(-1);
        var features = x.flatten(0, 1).index_select(0, labeled).Widened();
        var (losses, slopes) = Compute(
            op,
            features.detach(),
            classes.reshape(-1, 1).index_select(0, labeled),
            features.requires_grad
        );

        // The added term is zero, and has the loss's gradient.
        if (slopes is not null)
            losses += ((features - features.detach()) * slopes).sum(1);
        return zeros([isLabeled.numel()], device: op.Device)
            .index_copy(0, labeled, losses)
            .reshape(isLabeled.shape);
    }

    /// <summary>Returns each position's loss and its gradient, with a running softmax (Milakov and Gimelshein 2018, arXiv 1805.02867).</summary>
    private static (Tensor Losses, Tensor? Slopes) Compute(
        NodeCall op,
        Tensor features,
        Tensor classes,
        bool needsSlopes
    )
    {
        var x = op.Lower(features);
        var matrix = op[1];
        var positions = features.shape[0];
        var logSum = full([positions, 1], EmptyLogSum, ScalarType.Float32, op.Device);
        var target = zeros_like(logSum);
        var expected = needsSlopes ? zeros_like(features) : null;
        var width = Math.Clamp(MaxLogits / Math.Max(1, positions), MinClasses, MaxClasses);
        for (var start = 0L; start < matrix.shape[1]; start += width)
        {
            using var scope = NewDisposeScope();
            var count = Math.Min(width, matrix.shape[1] - start);
            var columns = op.Lower(matrix.narrow(1, start, count));
            var logits = x.mm(columns).Widened();
            if (op.Optional(2) is { } bias)
                logits.add_(bias.narrow(0, start, count));

            var offsets = classes - start;
            var within = offsets.clamp(0, count - 1);
            target.copy_(where(offsets.eq(within), logits.gather(1, within), target));

            var next = logSum.logaddexp(logits.logsumexp(1, keepdim: true));
            expected
                ?.mul_((logSum - next).exp())
                .add_(op.Lower(logits.sub_(next).exp_()).mm(columns.t()));
            logSum.copy_(next);
        }
        return (
            (logSum - target).squeeze(1),
            expected?.sub_(matrix.t().index_select(0, classes.squeeze(1)))
        );
    }
}
