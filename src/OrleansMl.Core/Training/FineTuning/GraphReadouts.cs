using OrleansMl.Core.Documents;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>Finds the tensors of an imported graph that heads can read.</summary>
internal sealed class GraphReadouts(
    GraphStart start,
    IReadOnlyList<GraphInput> inputs,
    PlanReading reading
)
{
    private GraphIndex Index => start.Source.Index;

    /// <summary>Returns a tensor as one score per class or target; null if a row has more than one dimension.</summary>
    public GraphReadout? Scores(string tensor, string output)
    {
        IReadOnlyList<long>? shape = Declared(tensor)
            ?? (Declared(output) is { } same && KeepsWidth(tensor, output) ? same : null);
        if (shape is null && Open(output) is [_] && FinalLayer.Find(Index, tensor) is { } layer)
            shape = [layer.Outputs];

        shape ??= Measure(tensor) ?? Open(output);
        return shape is not null && shape.Count(size => size != 1) <= 1 && !shape.Contains(-1)
            ? new GraphReadout(tensor, GraphPooling.Flatten, WidthOf(shape))
            : null;
    }

    /// <summary>Returns a tensor as the values of a target; null unless it has the target's shape or the target is flat.</summary>
    public GraphReadout? Values(string tensor, IReadOnlyList<int> target) =>
        (Declared(tensor) ?? Measure(tensor) ?? Open(tensor)) is { } shape
        && RowShapes.Fit(shape, target) is { } fitted
            ? new GraphReadout(tensor, GraphPooling.Flatten, WidthOf(fitted))
            : null;

    /// <summary>Returns a tensor as the features of a new head; null when errors were reported.</summary>
    public GraphReadout? Features(string tensor, GraphPooling pooling)
    {
        if (Index.ProducerOf(tensor) is null)
            return reading.Reject<GraphReadout>(
                "start_from",
                "cut",
                $"no node of the graph computes a tensor '{tensor}'{NearestName.Hint(tensor, [.. start.Source.Model.Graph.Node.SelectMany(node => node.Output).Reverse().Take(1_000)])}"
            );

        var shape = Measure(tensor) ?? Open(tensor) ?? [1];
        if (
            pooling is GraphPooling.Flatten
            || shape.Count(size => size != 1) <= 1 && !HasSequence(tensor)
        )
            return new GraphReadout(tensor, GraphPooling.Flatten, WidthOf(shape));
        if (pooling is GraphPooling.First && shape.Count != 2)
            return reading.Reject<GraphReadout>(
                "start_from",
                "pooling",
                $"'first' needs a sequence of shape [batch, positions, features], but '{tensor}' has the shape {GraphText.Shape(shape)}."
            );

        var isChannelsFirst = IsChannelsFirst(tensor, shape.Count + 1);
        var mask = inputs.FirstOrDefault(input =>
            (input.IsAttentionMask() || input.Preprocessing?.Mask is not null)
            && input.RowShape is [var positions]
            && shape is [var length, _]
            && (length == positions || length < 0)
        );
        return new GraphReadout(tensor, pooling, WidthOf([isChannelsFirst ? shape[0] : shape[^1]]))
        {
            IsChannelsFirst = isChannelsFirst,
            Mask =
                pooling is GraphPooling.Mean && !isChannelsFirst
                    ? (mask?.Preprocessing?.Mask ?? mask?.Tensor)?.Name
                    : null,
        };
    }

    private static int WidthOf(IEnumerable<long> shape) =>
        (int)
            Math.Min(
                int.MaxValue,
                shape.Aggregate(1.0, (product, size) => product * Math.Max(1, size))
            );

    /// <summary>A sequence of length 1 in training may be longer when the model is served.</summary>
    private bool HasSequence(string tensor) => Open(tensor) is [< 0, _];

    // One logit may become two probabilities.
    private bool KeepsWidth(string tensor, string output) =>
        tensor == output || Index.UsesOf(tensor).All(use => use.Node.OpType != "Sigmoid");

    private List<long>? Declared(string tensor) =>
        Open(tensor) is { } shape && !shape.Contains(-1) ? shape : null;

    /// <summary>Returns the dimensions of one row as far as the version knows them, with −1 for the open ones.</summary>
    private List<long>? Open(string tensor)
    {
        var shape = start
            .Signature.Outputs.FirstOrDefault(output => output.Name == tensor && !output.AnyRank)
            ?.Shape
            ?? Index.DeclarationOf(tensor)?.Shape();
        return shape is [_, ..] ? [.. shape.Skip(1)] : null;
    }

    private IReadOnlyList<long>? Measure(string tensor) =>
        start.Source.FindObstacle([tensor]) is null
        && start
            .Source.InputsOf([tensor])
            .All(needed => inputs.Any(input => input.Fills(needed.Name)))
            ? start.Measure?.Invoke(inputs, tensor)
            : null;

    /// <summary>Returns whether a tensor has the layout of a convolution's output, by the nearest node that decides a layout.</summary>
    private bool IsChannelsFirst(string tensor, int rank)
    {
        for (var node = Index.ProducerOf(tensor); node is not null; node = Before(node))
        {
            if (
                node.OpType
                is "Conv"
                    or "ConvTranspose"
                    or "BatchNormalization"
                    or "MaxPool"
                    or "AveragePool"
            )
                return true;
            if (node.OpType is "Transpose")
                return rank > 3 && node.Find("perm")?.Ints.ElementAtOrDefault(1) == rank - 1;
            if (node.OpType is "MatMul" or "LayerNormalization" or "Gather")
                return false;
        }
        return rank > 3;

        NodeProto? Before(NodeProto node) =>
            node.Input.Select(Index.ProducerOf).FirstOrDefault(producer => producer is not null);
    }
}
