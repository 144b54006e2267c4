using Google.Protobuf;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Models;

namespace OrleansMl.Core.Graphs;

/// <summary>
/// Parses an ONNX file without its large tensors, which become references into the file. A silo can thus inspect a model of any size
/// in bounded memory.
/// </summary>
internal sealed class OnnxStructure
{
    /// <summary>The most bytes of nodes, attributes and small tensors.</summary>
    public const int MaxBytes = 128 << 20;

    private const int MaxInlineBytes = 16 << 10;

    /// <summary>Each string or message becomes an object, however few bytes it has.</summary>
    private const int MaxObjects = 4_000_000;

    private const int MaxDepth = 32;

    private readonly Stream _file;
    private long _bytes;
    private int _objects;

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
            _ => Message.None,
        };

    // Packed floats and doubles have the same bytes as raw data.
    private static bool IsTensorData(Message parent, int field) =>
        parent is Message.Tensor
        && field
            is TensorProto.RawDataFieldNumber
                or TensorProto.FloatDataFieldNumber
                or TensorProto.DoubleDataFieldNumber;

    private MemoryStream Copy(Message message, long end, int depth)
    {
        if (depth > MaxDepth)
            throw new InvalidDataException("its subgraphs are nested too deeply.");

        var copy = new MemoryStream();
        ProtobufFields.Walk(
            _file,
            end,
            (field, wire, fieldEnd) =>
            {
                if (wire is ProtobufWire.Bytes)
                    CopyBytes(message, field, fieldEnd, depth, copy);
                else
                    CopyNumber(field, wire, fieldEnd, copy);
            }
        );
        return copy;
    }

    private void CopyNumber(int field, ProtobufWire wire, long end, MemoryStream copy)
    {
        var before = copy.Length;
        ProtobufFields.WriteKey(copy, field, wire);
        if (wire is ProtobufWire.Varint)
            ProtobufFields.WriteVarint(copy, (ulong)ProtobufFields.ReadVarint(_file));
        else
            copy.Write(ReadUntil(end));
        Count(copy.Length - before);
    }

    private void CopyBytes(Message parent, int field, long end, int depth, MemoryStream copy)
    {
        if (++_objects > MaxObjects)
            throw new InvalidDataException(
                $"it has more than {MaxObjects:N0} nodes, attributes and names."
            );

        var length = end - _file.Position;
        if (IsTensorData(parent, field) && length > MaxInlineBytes)
        {
            var reference = new StoredData(_file.Position, length, Type: null).ToEntry();
            ProtobufFields.Write(
                copy,
                TensorProto.ExternalDataFieldNumber,
                reference.ToByteArray()
            );
        }
        else if (ChildOf(parent, field) is not Message.None and var child)
        {
            using var inner = Copy(child, end, depth + 1);
            ProtobufFields.Write(copy, field, inner.GetBuffer().AsSpan(0, (int)inner.Length));
        }
        else
        {
            Count(length);
            ProtobufFields.Write(copy, field, ReadUntil(end));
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
