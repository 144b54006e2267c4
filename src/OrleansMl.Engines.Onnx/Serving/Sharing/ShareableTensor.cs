using Microsoft.ML.OnnxRuntime.Tensors;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.OnnxFiles;
using OrleansMl.Engines.Onnx.Models;

namespace OrleansMl.Engines.Onnx.Serving.Sharing;

/// <summary>An initializer whose data is a part of its own, and which ONNX Runtime uses as it is stored.</summary>
internal sealed record ShareableTensor(
    string Name,
    TensorElementType Type,
    long[] Shape,
    ArtifactPart Part
)
{
    /// <summary>Finds the shareable initializers of a model's main graph.</summary>
    /// <exception cref="InvalidDataException">The file is not a protobuf message.</exception>
    public static List<ShareableTensor> Find(string path, IEnumerable<ArtifactPart> parts)
    {
        using var file = File.OpenRead(path);
        var graph = GraphOutline.Read(OnnxField.ModelOf(file));
        var byOffset = parts.ToDictionary(part => part.Offset);
        var inputs = graph.Nodes.ToLookup(KeepsWeights, node => node.Inputs);
        var usedAsStored = inputs[true].SelectMany(names => names).ToHashSet();
        usedAsStored.ExceptWith(inputs[false].SelectMany(names => names));

        List<ShareableTensor> found = [];
        foreach (var (name, tensor) in graph.Initializers)
        {
            // The CPU provider converts 16-bit floats when it loads them.
            var type = (TensorElementType)tensor.Type;
            if (
                usedAsStored.Contains(name)
                && type
                    is TensorElementType.Float
                        or TensorElementType.Int8
                        or TensorElementType.UInt8
                && tensor.Source[TensorProto.RawDataFieldNumber] is { Length: > 0 } data
                && byOffset.TryGetValue(data.Offset, out var part)
            )
                found.Add(new(name, type, [.. tensor.Shape], part));
        }
        return found;
    }

    // Optimizers copy the weights of other operators, such as Conv, or transpose them in place. A shared tensor replaces an
    // initializer by name, which would undo the latter.
    private static bool KeepsWeights(GraphNode node) =>
        node.Type is "MatMul" or "MatMulInteger" or "Gemm" or "Gather";
}
