using Google.Protobuf;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.OnnxFiles;
using OrleansMl.Core.Protobuf;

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

    private long _bytes;

    private OnnxStructure() { }

    /// <summary>Parses a file.</summary>
    /// <exception cref="InvalidDataException">The file is malformed or exceeds a limit.</exception>
    public static ModelProto Read(Stream file)
    {
        try
        {
            using var copy = new OnnxStructure().Copy(OnnxField.ModelOf(file));
            return ModelProto.Parser.ParseFrom(copy.GetBuffer(), 0, (int)copy.Length);
        }
        catch (InvalidProtocolBufferException error)
        {
            throw new InvalidDataException(error.Message, error);
        }
    }

    /// <summary>Returns the bytes that each number of a packed list takes once parsed; 0 for other fields.</summary>
    private static int PackedSizeOf(OnnxMessage parent, int field) =>
        (parent, field) switch
        {
            (OnnxMessage.Tensor, TensorProto.Int32DataFieldNumber) => sizeof(int),
            (
                OnnxMessage.Tensor,
                TensorProto.DimsFieldNumber
                    or TensorProto.Int64DataFieldNumber
                    or TensorProto.Uint64DataFieldNumber
            )
            or (OnnxMessage.Attribute, AttributeProto.IntsFieldNumber) => sizeof(long),
            _ => 0,
        };

    private MemoryStream Copy(OnnxField message)
    {
        if (message.Depth > MaxDepth)
            throw new InvalidDataException("its subgraphs are nested too deeply.");

        var copy = new MemoryStream();
        foreach (var field in message.Fields())
        {
            Count(field.Number <= MaxKnownField ? FieldBytes : LargeObjectBytes);
            if (field.IsDelimited)
                CopyBytes(message.Message, field, copy);
            else
                copy.Write([.. ProtobufWriter.Tag(field.Number, field.Wire), .. field.ReadBytes()]);
        }
        return copy;
    }

    private void CopyBytes(OnnxMessage parent, OnnxField content, MemoryStream copy)
    {
        var field = content.Number;
        var length = content.Length;
        if (parent is OnnxMessage.Tensor && OnnxTensor.IsData(field) && length > MaxInlineBytes)
        {
            Count(LargeObjectBytes);
            var reference = new StoredData(content.Offset, length, Type: null).ToEntry();
            ProtobufWriter.Write(
                copy,
                TensorProto.ExternalDataFieldNumber,
                reference.ToByteArray()
            );
        }
        else if (OnnxSchema.DeclaredChildOf(parent, field) is not OnnxMessage.None and var child)
        {
            Count(
                child
                    is OnnxMessage.Graph
                        or OnnxMessage.Node
                        or OnnxMessage.Attribute
                        or OnnxMessage.Tensor
                    ? LargeObjectBytes
                    : SmallObjectBytes
            );
            using var inner = Copy(content);

            // A reference into the file is trusted, so the file must not bring its own.
            if (
                parent is OnnxMessage.Tensor
                && StoredData.IsReference(StringStringEntryProto.Parser.ParseFrom(inner.ToArray()))
            )
                throw new InvalidDataException("a tensor has an invalid external data entry.");

            ProtobufWriter.Write(copy, field, inner.GetBuffer().AsSpan(0, (int)inner.Length));
        }
        else
        {
            Count(length);
            var bytes = content.ReadBytes();
            if (PackedSizeOf(parent, field) is > 0 and var size)
                Count(Math.Max(0, ((long)bytes.Count(part => part < 0x80) * size) - length));
            ProtobufWriter.Write(copy, field, bytes);
        }
    }

    private void Count(long bytes)
    {
        _bytes += bytes;
        if (_bytes > MaxBytes)
            throw new InvalidDataException(
                $"its nodes, attributes and small constants take more than {MaxBytes >> 20} MiB."
            );
    }
}
