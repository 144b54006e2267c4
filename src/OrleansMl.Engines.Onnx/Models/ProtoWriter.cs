using System.Text;

namespace OrleansMl.Engines.Onnx.Models;

/// <summary>Encodes protobuf fields.</summary>
internal static class ProtoWriter
{
    /// <summary>Encodes the key and length that precede a field's content.</summary>
    public static byte[] Head(int field, long length) =>
        [.. Varint(((ulong)field << 3) | 2), .. Varint((ulong)length)];

    public static byte[] Message(int field, ReadOnlySpan<byte> content) =>
        [.. Head(field, content.Length), .. content];

    public static byte[] Text(int field, string text) =>
        Message(field, Encoding.UTF8.GetBytes(text));

    public static byte[] Integer(int field, long value) =>
        [.. Varint((ulong)field << 3), .. Varint((ulong)value)];

    private static List<byte> Varint(ulong value)
    {
        var bytes = new List<byte>();
        for (; value >= 0x80; value >>= 7)
            bytes.Add((byte)(value | 0x80));
        bytes.Add((byte)value);
        return bytes;
    }
}
