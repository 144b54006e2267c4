using System.Buffers.Binary;
using System.Text;

namespace OrleansMl.Benchmarks.WebConsole;

/// <summary>Reads and writes SignalR's binary messages, with the part of MessagePack that a Blazor circuit uses.</summary>
internal static class HubMessages
{
    /// <summary>The value that stands for a message's headers, which are always empty.</summary>
    public static object NoHeaders { get; } = new();

    /// <summary>Returns a message with its length prefix.</summary>
    public static byte[] Write(params object?[] fields)
    {
        using var body = new MemoryStream();
        WriteValue(body, fields);

        using var framed = new MemoryStream();
        using var writer = new BinaryWriter(framed);
        writer.Write7BitEncodedInt((int)body.Length);
        writer.Write(body.ToArray());
        return framed.ToArray();
    }

    /// <summary>Reads the messages of one WebSocket message. Integers become <see cref="long"/>.</summary>
    public static List<object?[]> Read(byte[] bytes)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        List<object?[]> messages = [];
        while (reader.BaseStream.Position < bytes.Length)
        {
            reader.Read7BitEncodedInt();
            messages.Add((object?[])ReadValue(reader)!);
        }
        return messages;
    }

    private static void WriteValue(Stream stream, object? value)
    {
        switch (value)
        {
            case null:
                stream.WriteByte(0xc0);
                break;
            case bool flag:
                stream.WriteByte(flag ? (byte)0xc3 : (byte)0xc2);
                break;
            case long number:
                WriteHeader(stream, 0xd2, checked((int)number));
                break;
            case string text:
                var bytes = Encoding.UTF8.GetBytes(text);
                WriteHeader(stream, 0xdb, bytes.Length);
                stream.Write(bytes);
                break;
            case object?[] items:
                WriteHeader(stream, 0xdd, items.Length);
                foreach (var item in items)
                    WriteValue(stream, item);
                break;
            default:
                stream.WriteByte(0x80);
                break;
        }
    }

    private static void WriteHeader(Stream stream, byte code, int number)
    {
        Span<byte> header = [code, 0, 0, 0, 0];
        BinaryPrimitives.WriteInt32BigEndian(header[1..], number);
        stream.Write(header);
    }

    private static object? ReadValue(BinaryReader reader)
    {
        var code = reader.ReadByte();
        return code switch
        {
            <= 0x7f => (long)code,
            0x80 => NoHeaders,
            >= 0x90 and <= 0x9f => ReadArray(code & 0x0f),
            >= 0xa0 and <= 0xbf => ReadText(code & 0x1f),
            0xc0 => null,
            0xc2 or 0xc3 => code == 0xc3,
            >= 0xc4 and <= 0xc6 => reader.ReadBytes((int)ReadNumber(1 << (code - 0xc4))),
            >= 0xcc and <= 0xcf => ReadNumber(1 << (code - 0xcc)),
            >= 0xd0 and <= 0xd3 => ReadNumber(1 << (code - 0xd0)),
            >= 0xd9 and <= 0xdb => ReadText((int)ReadNumber(1 << (code - 0xd9))),
            _ => throw new InvalidDataException($"Unexpected MessagePack code {code:x2}."),
        };

        long ReadNumber(int size) =>
            reader.ReadBytes(size).Aggregate(0L, (sum, next) => (sum << 8) | next);

        string ReadText(int length) => Encoding.UTF8.GetString(reader.ReadBytes(length));

        object?[] ReadArray(int length) =>
            [.. Enumerable.Range(0, length).Select(_ => ReadValue(reader))];
    }
}
