using Google.Protobuf;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.OnnxFiles;

namespace OrleansMl.Core.Graphs;

/// <summary>Writes an <see cref="OnnxModel"/> as one file, without loading its large tensors.</summary>
public static class OnnxWriter
{
    /// <summary>Writes the model. Its literals become <c>Constant</c> nodes again.</summary>
    /// <exception cref="InvalidDataException">The model exceeds the 2 GiB of one ONNX file.</exception>
    public static void Write(this OnnxModel model, Stream destination)
    {
        var proto = model.Proto.Clone();
        var graph = proto.Graph;
        var initializers = graph.Initializer.ToLookup(tensor =>
            model.Literals.Contains(tensor.Name)
        );
        proto.Graph = null;
        graph.Initializer.Clear();
        foreach (var tensor in graph.Node.SelectMany(OnnxNodes.NestedTensors))
            Inline(model, tensor);

        // Repeated fields may be interleaved, so the constants need not be part of the serialized graph. They precede their consumers.
        FilePiece[] pieces =
        [
            .. initializers[true].Select(tensor => Literal(model, tensor)),
            FilePiece.Of(graph),
            .. initializers[false]
                .Select(tensor => Tensor(model, tensor).In(GraphProto.InitializerFieldNumber)),
        ];
        var whole = FilePiece.Join(
            FilePiece.Of(proto),
            FilePiece.Join(pieces).In(ModelProto.GraphFieldNumber)
        );
        if (whole.Length > int.MaxValue)
            throw new InvalidDataException(
                $"it takes {whole.Length:N0} bytes, but one ONNX file holds at most {int.MaxValue:N0}."
            );

        whole.Write(destination);
    }

    /// <summary>Loads the elements of a tensor that are still in the model's file.</summary>
    internal static void Inline(OnnxModel model, TensorProto tensor)
    {
        if (StoredData.Of(tensor) is not { } stored)
            return;

        tensor.RawData = UnsafeByteOperations.UnsafeWrap(model.ReadStored(tensor, stored));
        tensor.ExternalData.Clear();
    }

    private static FilePiece Literal(OnnxModel model, TensorProto tensor)
    {
        var node = new NodeProto { OpType = "Constant", Output = { tensor.Name } };
        var attribute = new AttributeProto
        {
            Name = "value",
            Type = AttributeProto.Types.AttributeType.Tensor,
        };
        var value = FilePiece.Join(
            FilePiece.Of(attribute),
            Tensor(model, tensor).In(AttributeProto.TFieldNumber)
        );
        return FilePiece
            .Join(FilePiece.Of(node), value.In(NodeProto.AttributeFieldNumber))
            .In(GraphProto.NodeFieldNumber);
    }

    private static FilePiece Tensor(OnnxModel model, TensorProto tensor)
    {
        if (StoredData.Of(tensor) is not { } stored)
            return FilePiece.Of(tensor);

        var header = tensor.Clone();
        header.ExternalData.Clear();
        var data = new FilePiece(
            stored.Type is null ? stored.Length : OnnxModel.LengthOf(tensor),
            stream => model.CopyStored(stored, stream)
        );
        return FilePiece.Join(FilePiece.Of(header), data.In(TensorProto.RawDataFieldNumber));
    }
}
