using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Engines.Torch.Graphs.Memory;

/// <summary>Finds and loads the frozen weights that need not be held in FP32: matrices that only products and lookups read.</summary>
internal static class FrozenMatrices
{
    /// <summary>The kind of the node that supplies such a matrix.</summary>
    public const string Kind = "FrozenMatrix";

    private const int MinElements = 1024;

    /// <summary>Returns the matrices' names.</summary>
    /// <param name="source">The graph.</param>
    /// <param name="trained">The names of the weights that are not frozen.</param>
    public static HashSet<string> Of(TrainableGraph source, IEnumerable<string> trained) =>
        [
            .. source
                .Parameters.Where(weight =>
                    weight.Shape.Count == 2 && weight.Elements() > MinElements
                )
                .Select(weight => weight.Name)
                .Except(trained)
                .Where(name => IsOnlyMultiplied(source.Index, name)),
        ];

    /// <summary>Returns the node that computes a matrix.</summary>
    /// <param name="matrix">Its initializer.</param>
    /// <param name="rounded">The name of its BF16 copy, or null.</param>
    public static GraphNode NodeFor(TensorProto matrix, string? rounded) =>
        new(
            new NodeProto { OpType = "Constant", Name = matrix.Name },
            Kind,
            rounded is null ? [] : [rounded],
            [matrix.Name],
            op =>
                op.Has(0) && (op.Mode.IsTraining || op.Mode.Estimate is not null)
                    ? [op.Value(0).Share()]
                    : [new GraphValue(GraphTensors.Load(op.Mode.Model, matrix).to(op.Mode.Device))]
        );

    private static bool IsOnlyMultiplied(GraphIndex index, string tensor) =>
        index
            .UsesOf(tensor)
            .All(use =>
                use is ({ OpType: "MatMul" or "Gemm" }, 1) or ({ OpType: "Gather" }, 0)
                || (use.Node.OpType == "Transpose" && IsOnlyMultiplied(index, use.Node.Output[0]))
            );
}
