using System.Text;

namespace OrleansMl.Core.Models;

/// <summary>Walks the fields of a protocol buffer in a file that may be too large for memory.</summary>
internal static class ProtobufFields
{
    /// <summary>Calls <paramref name="visit"/> with each field's number, wire type and end; what it leaves unread is skipped.</summary>
    public static void Walk(Stream stream, long messageEnd, Action<int, ProtobufWire, long> visit)
    {
        while (stream.Position < messageEnd)
        {
            var key = ReadVarint(stream);
            var wire = (ProtobufWire)(key & 7);
            var length = wire switch
            {
                ProtobufWire.Fixed64 => 8,
                ProtobufWire.Fixed32 => 4,
                ProtobufWire.Bytes => ReadVarint(stream),
                ProtobufWire.Varint => 0,
                _ => throw new InvalidDataException(
                    $"the field at byte {stream.Position} has the unknown wire type {(int)wire}."
                ),
            };
            var begin = stream.Position;
            if (length < 0 || length > messageEnd - begin)
                throw new InvalidDataException(
                    $"the field at byte {begin} is {length} bytes long, but only {messageEnd - begin} bytes remain."
                );
            visit((int)(key >> 3), wire, begin + length);
            if (wire is not ProtobufWire.Varint)
                stream.Position = begin + length;
            else if (stream.Position == begin)
                ReadVarint(stream);
        }
        if (stream.Position != messageEnd)
            throw new InvalidDataException(
                $"a protobuf message extends past its declared end at byte {messageEnd}."
            );
    }

    /// <summary>A whole number, from here.</summary>
    public static long ReadVarint(Stream stream)
    {
        ulong value = 0;
        for (var shift = 0; shift < 64; shift += 7)
        {
            var part = stream.ReadByte();
            if (part < 0)
                throw new InvalidDataException("the data ends in the middle of a number.");
            value |= (ulong)(part & 0x7F) << shift;
            if (part < 0x80)
                return (long)value;
        }
        throw new InvalidDataException(
            $"the protobuf varint before byte {stream.Position} is too long."
        );
    }

    /// <summary>The text from here to <paramref name="end"/>.</summary>
    public static string ReadText(Stream stream, long end)
    {
        var text = new byte[end - stream.Position];
        stream.ReadExactly(text);
        return Encoding.UTF8.GetString(text);
    }

    /// <summary>Appends a field of bytes.</summary>
    public static void Write(Stream stream, int field, ReadOnlySpan<byte> content)
    {
        WriteHead(stream, field, content.Length);
        stream.Write(content);
    }

    /// <summary>Appends the key and length of a field of bytes, whose content must follow.</summary>
    public static void WriteHead(Stream stream, int field, long length)
    {
        WriteKey(stream, field, ProtobufWire.Bytes);
        WriteVarint(stream, (ulong)length);
    }

    /// <summary>Appends a field's number and wire type.</summary>
    public static void WriteKey(Stream stream, int field, ProtobufWire wire) =>
        WriteVarint(stream, ((ulong)field << 3) | (ulong)wire);

    /// <summary>Appends a variable-length integer.</summary>
    public static void WriteVarint(Stream stream, ulong value)
    {
        for (; value >= 0x80; value >>= 7)
            stream.WriteByte((byte)(value | 0x80));
        stream.WriteByte((byte)value);
    }
}
