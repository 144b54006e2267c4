using System.Runtime.InteropServices;
using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Core.Graphs;

/// <summary>
/// Rewrites weight standardization, as in NFNet and BiT. PyTorch exports it as a batch normalization of one row whose statistics are
/// separate nodes, and may compute those from a folded copy of the kernel, which training would leave behind.
/// </summary>
internal static class StandardizedWeights
{
    /// <summary>Turns each such node into the equivalent instance normalization, which computes its own statistics.</summary>
    public static void Rewrite(OnnxModel model)
    {
        var index = new GraphIndex(model.Graph);
        foreach (var node in model.Graph.Node.Where(IsStandardization))
        {
            node.OpType = "InstanceNormalization";
            node.Attribute.RemoveWhere(attribute => attribute.Name != "epsilon");
            node.Input.RemoveAt(4);
            node.Input.RemoveAt(3);
            while (node.Output.Count > 1)
                node.Output.RemoveAt(1);
        }

        bool IsStandardization(NodeProto node) =>
            node is { OpType: "BatchNormalization", Input: [var kernel, _, _, var mean, _] }
            && (node.Integer("training_mode") == 1 || IsComputed(mean, node))
            && ShapeOf(kernel) is [1, _, _]
            && !node.Output.Skip(1).Any(name => name.Length > 0 && index.UsesOf(name).Any());

        // Before opset 14, the extra outputs mark training mode.
        bool IsComputed(string mean, NodeProto node) =>
            node.Output.Count > 1 || index.ProducerOf(mean)?.OpType == "ReduceMean";

        // ONNX Runtime has no instance normalization in double precision.
        bool IsFloat(string name) =>
            index.InitializerOf(name)?.Type() is TensorProto.Types.DataType.Float;

        long[]? ShapeOf(string kernel)
        {
            if (IsFloat(kernel))
                return [.. index.InitializerOf(kernel)!.Dims];

            return
                index.ProducerOf(kernel) is { OpType: "Reshape", Input: [var weight, var shape] }
                && IsFloat(weight)
                && index.InitializerOf(shape) is { Dims: [3] } sizes
                ? MemoryMarshal.Cast<byte, long>(model.ReadBytes(sizes)).ToArray()
                : null;
        }
    }
}
