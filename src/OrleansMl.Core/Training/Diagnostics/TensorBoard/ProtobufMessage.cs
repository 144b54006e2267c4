using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace OrleansMl.Core.Training.Diagnostics.TensorBoard;

/// <summary>Builds a Protocol Buffers message field by field.</summary>
internal sealed class ProtobufMessage
{
    private const int VarintWire = 0;
    private const int Fixed64Wire = 1;
    private const int BytesWire = 2;
    private const int Fixed32Wire = 5;

    private readonly ArrayBufferWriter<byte> _bytes = new();

    /// <summary>The encoded message.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes.WrittenSpan;

    public ProtobufMessage AddInteger(int field, long value)
    {
        WriteTag(field, VarintWire);
        WriteVarint((ulong)value);
        return this;
    }

    public ProtobufMessage AddDouble(int field, double value)
    {
        WriteTag(field, Fixed64Wire);
        BinaryPrimitives.WriteDoubleLittleEndian(_bytes.GetSpan(sizeof(double)), value);
        _bytes.Advance(sizeof(double));
        return this;
    }

    public ProtobufMessage AddFloat(int field, float value)
    {
        WriteTag(field, Fixed32Wire);
        BinaryPrimitives.WriteSingleLittleEndian(_bytes.GetSpan(sizeof(float)), value);
        _bytes.Advance(sizeof(float));
        return this;
    }

    public ProtobufMessage AddString(int field, string value) =>
        AddBytes(field, Encoding.UTF8.GetBytes(value));

    public ProtobufMessage AddMessage(int field, ProtobufMessage value) =>
        AddBytes(field, value.Bytes);

    private ProtobufMessage AddBytes(int field, ReadOnlySpan<byte> value)
    {
        WriteTag(field, BytesWire);
        WriteVarint((ulong)value.Length);
        _bytes.Write(value);
        return this;
    }

    private void WriteTag(int field, int wire) => WriteVarint((ulong)((field << 3) | wire));

    private void WriteVarint(ulong value)
    {
        for (; value >= 0x80; value >>= 7)
            _bytes.Write([(byte)(value | 0x80)]);
        _bytes.Write([(byte)value]);
    }
}
