using System.Buffers.Binary;
using System.Text;
using static Google.Protobuf.WireFormat;

namespace OrleansMl.Core.Protobuf;

/// <summary>Encodes single protobuf fields. A message is the concatenation of its fields.</summary>
public static class ProtobufWriter
{
    private const int MaxVarintBytes = 10;

    /// <summary>Encodes the tag and length that precede a field's content, so that large content need not be copied.</summary>
    public static byte[] Head(int field, long length) =>
        [.. Tag(field, WireType.LengthDelimited), .. Varint((ulong)length)];

    public static byte[] Message(int field, ReadOnlySpan<byte> content) =>
        [.. Head(field, content.Length), .. content];

    public static byte[] Text(int field, string text) =>
        Message(field, Encoding.UTF8.GetBytes(text));

    public static byte[] Integer(int field, long value) =>
        [.. Tag(field, WireType.Varint), .. Varint((ulong)value)];

    internal static byte[] Fixed32(int field, float value)
    {
        Span<byte> bytes = stackalloc byte[sizeof(float)];
        BinaryPrimitives.WriteSingleLittleEndian(bytes, value);
        return [.. Tag(field, WireType.Fixed32), .. bytes];
    }

    internal static byte[] Fixed64(int field, double value)
    {
        Span<byte> bytes = stackalloc byte[sizeof(double)];
        BinaryPrimitives.WriteDoubleLittleEndian(bytes, value);
        return [.. Tag(field, WireType.Fixed64), .. bytes];
    }

    internal static void Write(Stream stream, int field, ReadOnlySpan<byte> content)
    {
        stream.Write(Head(field, content.Length));
        stream.Write(content);
    }

    internal static byte[] Tag(int field, WireType wire) =>
        Varint(((ulong)field << 3) | (ulong)wire);

    private static byte[] Varint(ulong value)
    {
        Span<byte> bytes = stackalloc byte[MaxVarintBytes];
        var length = 0;
        for (; value >= 0x80; value >>= 7)
            bytes[length++] = (byte)(value | 0x80);
        bytes[length++] = (byte)value;
        return bytes[..length].ToArray();
    }
}
