using Google.Protobuf;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Protobuf;
using static Google.Protobuf.WireFormat;

namespace OrleansMl.Core.Graphs;

/// <summary>
/// Parses an ONNX file without its large tensors, which become references into the file. A silo can thus inspect a model of any size
/// in bounded memory.
/// </summary>
internal sealed class OnnxStructure
{
    /// <summary>The most bytes of nodes, attributes and small tensors, as estimated for their parsed form.</summary>
    public const int MaxBytes = 128 << 20;

    private const int MaxInlineBytes = 16 << 10;

    // A field or a message takes memory however few bytes it has in the file.
    private const int FieldBytes = 16;
    private const int SmallObjectBytes = 48;
    private const int LargeObjectBytes = 256;

    /// <summary>The parser keeps unknown fields in a dictionary. ONNX defines none above this number.</summary>
    private const int MaxKnownField = 32;

    private const int MaxDepth = 32;

    private readonly Stream _file;
    private long _bytes;

    private OnnxStructure(Stream file) => _file = file;

    private enum Message
    {
        None,
        Model,
        Graph,
        Node,
        Attribute,
        Tensor,
        Value,
        Type,
        TensorType,
        Shape,
        Leaf,
    }

    /// <summary>Parses a file.</summary>
    /// <exception cref="InvalidDataException">The file is malformed or exceeds a limit.</exception>
    public static ModelProto Read(Stream file)
    {
        try
        {
            using var copy = new OnnxStructure(file).Copy(Message.Model, file.Length, depth: 0);
            return ModelProto.Parser.ParseFrom(copy.GetBuffer(), 0, (int)copy.Length);
        }
        catch (InvalidProtocolBufferException error)
        {
            throw new InvalidDataException(error.Message, error);
        }
    }

    private static Message ChildOf(Message parent, int field) =>
        (parent, field) switch
        {
            (Message.Model, ModelProto.GraphFieldNumber) => Message.Graph,
            (Message.Graph, GraphProto.NodeFieldNumber) => Message.Node,
            (Message.Graph, GraphProto.InitializerFieldNumber) => Message.Tensor,
            (
                Message.Graph,
                >= GraphProto.InputFieldNumber
                    and <= GraphProto.ValueInfoFieldNumber
            ) => Message.Value,
            (Message.Node, NodeProto.AttributeFieldNumber) => Message.Attribute,
            (Message.Attribute, AttributeProto.TFieldNumber) => Message.Tensor,
            (Message.Attribute, AttributeProto.GFieldNumber) => Message.Graph,
            (Message.Value, ValueInfoProto.TypeFieldNumber) => Message.Type,
            (Message.Type, TypeProto.TensorTypeFieldNumber) => Message.TensorType,
            (Message.TensorType, TypeProto.Types.Tensor.ShapeFieldNumber) => Message.Shape,


            (
                Message.Model,
                ModelProto.OpsetImportFieldNumber
                    or ModelProto.MetadataPropsFieldNumber
            )
            or
            (Message.Node, NodeProto.MetadataPropsFieldNumber)
            or
            (Message.Tensor, TensorProto.ExternalDataFieldNumber)
            or (Message.Shape, TensorShapeProto.DimFieldNumber) => Message.Leaf,
            _ => Message.None,
        };

    // Packed floats and doubles have the same bytes as raw data.
    private static bool IsTensorData(Message parent, int field) =>
        parent is Message.Tensor
        && field
            is TensorProto.RawDataFieldNumber
                or TensorProto.FloatDataFieldNumber
                or TensorProto.DoubleDataFieldNumber;

    /// <summary>Returns the bytes that each number of a packed list takes once parsed; 0 for other fields.</summary>
    private static int PackedSizeOf(Message parent, int field) =>
        (parent, field) switch
        {
            (Message.Tensor, TensorProto.Int32DataFieldNumber) => sizeof(int),
            (
                Message.Tensor,
                TensorProto.DimsFieldNumber
                    or TensorProto.Int64DataFieldNumber
                    or TensorProto.Uint64DataFieldNumber
            )
            or (Message.Attribute, AttributeProto.IntsFieldNumber) => sizeof(long),
            _ => 0,
        };

    private MemoryStream Copy(Message message, long end, int depth)
    {
        if (depth > MaxDepth)
            throw new InvalidDataException("its subgraphs are nested too deeply.");

        var copy = new MemoryStream();
        ProtobufStreamReader.Walk(
            _file,
            end,
            (field, wire, fieldEnd) =>
            {
                Count(field is > 0 and <= MaxKnownField ? FieldBytes : LargeObjectBytes);
                if (wire is WireType.LengthDelimited)
                    CopyBytes(message, field, fieldEnd, depth, copy);
                else
                    CopyNumber(field, wire, fieldEnd, copy);
            }
        );
        return copy;
    }

    private void CopyNumber(int field, WireType wire, long end, MemoryStream copy)
    {
        if (wire is WireType.Varint)
            copy.Write(ProtobufWriter.Integer(field, ProtobufStreamReader.ReadVarint(_file)));
        else
            copy.Write([.. ProtobufWriter.Tag(field, wire), .. ReadUntil(end)]);
    }

    private void CopyBytes(Message parent, int field, long end, int depth, MemoryStream copy)
    {
        var length = end - _file.Position;
        if (IsTensorData(parent, field) && length > MaxInlineBytes)
        {
            Count(LargeObjectBytes);
            var reference = new StoredData(_file.Position, length, Type: null).ToEntry();
            ProtobufWriter.Write(
                copy,
                TensorProto.ExternalDataFieldNumber,
                reference.ToByteArray()
            );
        }
        else if (ChildOf(parent, field) is not Message.None and var child)
        {
            Count(
                child is Message.Graph or Message.Node or Message.Attribute or Message.Tensor
                    ? LargeObjectBytes
                    : SmallObjectBytes
            );
            using var inner = Copy(child, end, depth + 1);

            // A reference into the file is trusted, so the file must not bring its own.
            if (
                parent is Message.Tensor
                && StoredData.IsReference(StringStringEntryProto.Parser.ParseFrom(inner.ToArray()))
            )
                throw new InvalidDataException("a tensor has an invalid external data entry.");

            ProtobufWriter.Write(copy, field, inner.GetBuffer().AsSpan(0, (int)inner.Length));
        }
        else
        {
            Count(length);
            var bytes = ReadUntil(end);
            if (PackedSizeOf(parent, field) is > 0 and var size)
                Count(Math.Max(0, ((long)bytes.Count(part => part < 0x80) * size) - length));
            ProtobufWriter.Write(copy, field, bytes);
        }
    }

    private byte[] ReadUntil(long end)
    {
        var bytes = new byte[end - _file.Position];
        _file.ReadExactly(bytes);
        return bytes;
    }

    private void Count(long bytes)
    {
        if ((_bytes += bytes) > MaxBytes)
            throw new InvalidDataException(
                $"its nodes, attributes and small constants take more than {MaxBytes >> 20} MiB."
            );
    }
}
