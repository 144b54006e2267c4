using System.Text;
using static Google.Protobuf.WireFormat;

namespace OrleansMl.Core.Protobuf;

/// <summary>Walks the fields of a protocol buffer in a file that may be too large for memory.</summary>
internal static class ProtobufStreamReader
{
    /// <summary>Calls <paramref name="visit"/> with each field's number, wire type and end; what it leaves unread is skipped.</summary>
    public static void Walk(Stream stream, long messageEnd, Action<int, WireType, long> visit)
    {
        while (stream.Position < messageEnd)
        {
            var key = ReadVarint(stream);
            var wire = (WireType)(key & 7);
            var length = wire switch
            {
                WireType.Fixed64 => 8,
                WireType.Fixed32 => 4,
                WireType.LengthDelimited => ReadVarint(stream),
                WireType.Varint => 0,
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
            if (wire is not WireType.Varint)
                stream.Position = begin + length;
            else if (stream.Position == begin)
                ReadVarint(stream);
        }
        if (stream.Position != messageEnd)
            throw new InvalidDataException(
                $"a protobuf message extends past its declared end at byte {messageEnd}."
            );
    }

    /// <summary>Reads a variable-length integer.</summary>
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

    /// <summary>Reads a UTF-8 string that ends at <paramref name="end"/>.</summary>
    public static string ReadText(Stream stream, long end)
    {
        var text = new byte[end - stream.Position];
        stream.ReadExactly(text);
        return Encoding.UTF8.GetString(text);
    }
}
