using Google.Protobuf;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Protobuf;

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
        Piece[] pieces =
        [
            .. initializers[true].Select(tensor => Literal(model, tensor)),
            Piece.Of(graph),
            .. initializers[false]
                .Select(tensor => Tensor(model, tensor).In(GraphProto.InitializerFieldNumber)),
        ];
        var whole = Piece.Join(Piece.Of(proto), Piece.Join(pieces).In(ModelProto.GraphFieldNumber));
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

    private static Piece Literal(OnnxModel model, TensorProto tensor)
    {
        var node = new NodeProto { OpType = "Constant", Output = { tensor.Name } };
        var attribute = new AttributeProto
        {
            Name = "value",
            Type = AttributeProto.Types.AttributeType.Tensor,
        };
        var value = Piece.Join(
            Piece.Of(attribute),
            Tensor(model, tensor).In(AttributeProto.TFieldNumber)
        );
        return Piece
            .Join(Piece.Of(node), value.In(NodeProto.AttributeFieldNumber))
            .In(GraphProto.NodeFieldNumber);
    }

    private static Piece Tensor(OnnxModel model, TensorProto tensor)
    {
        if (StoredData.Of(tensor) is not { } stored)
            return Piece.Of(tensor);

        var header = tensor.Clone();
        header.ExternalData.Clear();
        var data = new Piece(
            stored.Type is null ? stored.Length : OnnxModel.LengthOf(tensor),
            stream => model.CopyStored(stored, stream)
        );
        return Piece.Join(Piece.Of(header), data.In(TensorProto.RawDataFieldNumber));
    }

    /// <summary>Bytes whose length is known before they are produced.</summary>
    private sealed record Piece(long Length, Action<Stream> Write)
    {
        public static Piece Of(IMessage message) =>
            new(message.CalculateSize(), stream => message.WriteTo(stream));

        public static Piece Join(params Piece[] pieces) =>
            new(
                pieces.Sum(piece => piece.Length),
                stream => Array.ForEach(pieces, piece => piece.Write(stream))
            );

        /// <summary>Returns these bytes as a field of the enclosing message.</summary>
        public Piece In(int field) =>
            new(
                CodedOutputStream.ComputeTagSize(field)
                    + CodedOutputStream.ComputeInt64Size(Length)
                    + Length,
                stream =>
                {
                    stream.Write(ProtobufWriter.Head(field, Length));
                    Write(stream);
                }
            );
    }
}
