using Microsoft.ML.OnnxRuntime.Tensors;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Protobuf;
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
    public static List<ShareableTensor> Find(
        ReadOnlySpan<byte> model,
        IEnumerable<ArtifactPart> parts
    )
    {
        var byOffset = parts.ToDictionary(part => part.Offset);
        List<ShareableTensor> found = [];
        Dictionary<string, bool> isUsedAsStored = [];

        var fields = new ProtobufReader(ProtobufReader.Find(model, OnnxFields.ModelGraph));
        while (fields.Read())
        {
            if (fields.Field == OnnxFields.GraphNode)
                AddUses(fields.Content, isUsedAsStored);
            else if (
                fields.Field == OnnxFields.GraphInitializer
                && model.Overlaps(
                    ProtobufReader.Find(fields.Content, OnnxFields.TensorRawData),
                    out var offset
                )
                && byOffset.TryGetValue(offset, out var part)
                && Read(fields.Content, part) is { } tensor
            )
                found.Add(tensor);
        }

        return
        [
            .. found
                .Where(tensor => isUsedAsStored.GetValueOrDefault(tensor.Name))
                .DistinctBy(tensor => tensor.Name),
        ];
    }

    // Optimizers copy the weights of other operators, such as Conv, or transpose them in place. A shared tensor replaces an
    // initializer by name, which would undo the latter.
    private static void AddUses(ReadOnlySpan<byte> node, Dictionary<string, bool> isUsedAsStored)
    {
        var keepsWeights =
            ProtobufReader.FindText(node, OnnxFields.NodeType)
            is "MatMul"
                or "MatMulInteger"
                or "Gemm"
                or "Gather";

        var fields = new ProtobufReader(node);
        while (fields.Read())
        {
            if (fields.Field != OnnxFields.NodeInput)
                continue;

            var name = System.Text.Encoding.UTF8.GetString(fields.Content);
            isUsedAsStored[name] = keepsWeights && isUsedAsStored.GetValueOrDefault(name, true);
        }
    }

    private static ShareableTensor? Read(ReadOnlySpan<byte> tensor, ArtifactPart part)
    {
        var type = 0UL;
        List<long> shape = [];
        var fields = new ProtobufReader(tensor);
        while (fields.Read())
        {
            if (fields.Field == OnnxFields.TensorType)
                type = fields.Number;
            else if (fields.Field == OnnxFields.TensorDimensions)
                fields.AddTo(shape, int.MaxValue);
        }

        // The CPU provider converts 16-bit floats when it loads them.
        var elementType = (TensorElementType)type;
        if (
            elementType
            is not (TensorElementType.Float or TensorElementType.Int8 or TensorElementType.UInt8)
        )
            return null;

        return new(
            ProtobufReader.FindText(tensor, OnnxFields.TensorName),
            elementType,
            [.. shape],
            part
        );
    }
}
