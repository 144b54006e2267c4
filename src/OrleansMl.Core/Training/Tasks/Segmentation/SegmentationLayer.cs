using System.Runtime.InteropServices;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Core.Training.Tasks.Segmentation;

/// <summary>The last tensors of a graph that have values for each position of the image, as rows × channels × height × width.</summary>
/// <param name="Features">The tensor that a new layer reads.</param>
/// <param name="Logits">The scores of the graph's own final layer; null for an encoder.</param>
/// <param name="Channels">The number of those scores per position; 0 for an encoder.</param>
internal sealed record SegmentationLayer(string Features, string? Logits, int Channels)
{
    /// <summary>Looks behind a segmentation model's output, or behind any other model's last pooling. Returns null if there is no such map.</summary>
    public static SegmentationLayer? Find(TrainableGraph source, MaskOutput? own)
    {
        var index = source.Index;
        var map = own?.Tensor
            ?? index
                .NodesFor(source.FloatOutputs)
                .LastOrDefault(node => PoolsPositions(source, node))
                ?.Input[0];
        if (map is null)
            return null;

        var logits = FinalLayer.LogitsOf(index, map);
        var last = Skip(
            index,
            logits,
            "Identity",
            "Cast",
            "Reshape",
            "Resize",
            "Upsample",
            "Transpose"
        );

        var convolution = index.ProducerOf(last) is { OpType: "Conv" or "ConvTranspose" } node
            ? node
            : null;
        var features = convolution?.Input[0]
            ?? FeaturesOfLinear(index, last)
            ?? Skip(index, map, "Identity", "Cast");
        if (own is not null)
            return new(features, logits, (int)index.DeclarationOf(map)!.Shape()![1]);

        return
            convolution is { OpType: "Conv" }
            && index.InitializerOf(convolution.Input[1]) is { } weights
            ? new(features, logits, (int)weights.Dims[0])
            : new(features, Logits: null, Channels: 0);
    }

    private static string Skip(GraphIndex index, string tensor, params string[] operators)
    {
        while (
            index.ProducerOf(tensor) is { } node
            && operators.Contains(node.OpType, StringComparer.Ordinal)
        )
            tensor = node.Input[0];
        return tensor;
    }

    /// <summary>Recognizes the layer that <see cref="SemanticSegmentation"/> adds.</summary>
    private static string? FeaturesOfLinear(GraphIndex index, string scores) =>
        FinalLayer.Find(index, scores) is { } layer
        && index.ProducerOf(layer.Features) is { OpType: "Transpose" } transpose
        && transpose.Find("perm")?.Ints is [0, 2, 3, 1]
            ? transpose.Input[0]
            : null;

    private static bool PoolsPositions(TrainableGraph source, NodeProto node)
    {
        if (node.OpType is not ("ReduceMean" or "ReduceMax"))
            return node.OpType is "GlobalAveragePool";

        long[] axes =
            node.Input is [_, var input] && source.Index.InitializerOf(input) is { } constant
                ? [.. MemoryMarshal.Cast<byte, long>(source.Model.ReadBytes(constant))]
                : [.. node.Find("axes")?.Ints ?? []];
        return axes.Select(axis => (axis + 4) % 4).Order().SequenceEqual([2, 3]);
    }
}
