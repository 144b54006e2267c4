using System.Text.Json.Serialization;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Objectives;
using static OrleansMl.Core.Graphs.GraphWriter;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Training.Tasks.Segmentation;

/// <summary>
/// Classifies the pixels of an image. As in <c>transformers</c>, the logits are resized bilinearly to the input's size, and the loss is the mean
/// cross-entropy of the labeled pixels. A row's statistics end with each class's correct pixels, and then its true plus its predicted pixels.
/// </summary>
/// <param name="Tensor">The logits, or with a <see cref="Layer"/> a feature map; rows × channels × height × width.</param>
/// <param name="Mask">The served output.</param>
/// <param name="ImageHeight">The height of the graph's input.</param>
/// <param name="ImageWidth">The width of the graph's input.</param>
public sealed record SemanticSegmentation(
    string Tensor,
    MaskOutput Mask,
    int ImageHeight,
    int ImageWidth
) : Objective(Tensor)
{
    /// <summary>The name of the graph's input with each pixel's class index.</summary>
    internal const string MaskInput = "task/mask";

    /// <summary>The new layer that computes the logits; null if the graph has one.</summary>
    public LinearLayer? Layer { get; init; }

    /// <summary>Whether there is only the logit of the second of two classes.</summary>
    public bool HasOneLogit { get; init; }

    /// <inheritdoc/>
    [JsonIgnore]
    public override int Width => SegmentationEvaluator.FirstCount + (2 * Classes);

    internal override TaskEvaluator Evaluator => new SegmentationEvaluator(Mask.Classes);

    internal override OutputPostprocessing Postprocessing => Mask;

    private int Classes => Mask.Classes.Count;

    internal override Objective AfterTraining() => this with { Tensor = Mask.Tensor, Layer = null };

    internal override void WriteOutputs(ObjectiveGraph graph)
    {
        if (Tensor == Mask.Tensor)
            return;

        var values = graph.Floats(Tensor);
        var logits = Layer is null
            ? values
            : graph.Linear(values.Transpose(0, 2, 3, 1), Mask.Name, Layer).Transpose(0, 3, 1, 2);
        logits.Writer.Node("Identity", [logits.Name], output: Mask.Tensor);
    }

    internal override Symbol WriteStatistics(ObjectiveGraph graph)
    {
        var mask = graph
            .AddBytes(MaskInput, ImageHeight, ImageWidth)
            .Cast(DataType.Int64)
            .Flatten(1);
        var isLabeled = mask.Compare("Less", mask.Constant(MaskEncoding.IgnoredClass));
        var logits = ResizedLogits(graph);

        var actual = isLabeled.Choose(mask, mask.Constant(0));
        var predicted = logits.Apply("ArgMax", Integer("axis", 1), Integer("keepdims", 0)) with
        {
            Type = DataType.Int64,
        };
        var weights = isLabeled.Cast(DataType.Float);
        var hits = weights * predicted.Compare("Equal", actual).Cast(DataType.Float);
        var shape = Symbol.Concat(0, graph.CountRows(), mask.Vector(Classes));

        return Symbol.Concat(
            1,
            ObjectiveGraph.CrossEntropy(logits, isLabeled.Choose(mask, mask.Constant(-1)), axis: 1),
            hits.ScatterAdd(shape, actual, axis: 1),
            weights.ScatterAdd(shape, actual, axis: 1)
                + weights.ScatterAdd(shape, predicted, axis: 1)
        );
    }

    /// <summary>Returns rows × classes × pixels.</summary>
    private Symbol ResizedLogits(ObjectiveGraph graph)
    {
        var logits = graph.Floats(Mask.Tensor);
        var size = Symbol.Concat(
            0,
            logits.Shape().Slice(0, 2),
            logits.Vector(ImageHeight, ImageWidth)
        );
        var pixels = logits
            .Apply("Resize", null, null, size, Text("mode", "linear"))
            .Reshape(0, 0, -1);

        // The softmax of (0, z) is the sigmoid of z.
        return HasOneLogit ? pixels * graph.Constant([2, 1], 0, 1) : pixels;
    }
}
