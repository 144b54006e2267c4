using OrleansMl.Core.Protobuf;
using static Google.Protobuf.WireFormat;

namespace OrleansMl.Core.Models;

/// <summary>Reads and writes an ONNX file's key-value metadata.</summary>
public static class OnnxMetadata
{
    private const int ModelMetadata = 14;
    private const int EntryKey = 1;
    private const int EntryValue = 2;

    /// <summary>Returns a key's value, or null.</summary>
    /// <exception cref="InvalidDataException">The stream is not an ONNX file.</exception>
    public static string? Find(Stream stream, string key)
    {
        string? found = null;
        ProtobufStreamReader.Walk(
            stream,
            stream.Length,
            (field, wire, entryEnd) =>
            {
                if (field != ModelMetadata || wire is not WireType.LengthDelimited)
                    return;
                var (name, value) = ("", (Begin: 0L, End: 0L));
                ProtobufStreamReader.Walk(
                    stream,
                    entryEnd,
                    (inner, innerWire, end) =>
                    {
                        if (innerWire is not WireType.LengthDelimited)
                            return;
                        if (inner == EntryKey)
                            name = ProtobufStreamReader.ReadText(stream, end);
                        else if (inner == EntryValue)
                            value = (stream.Position, end);
                    }
                );
                if (name != key)
                    return;
                stream.Position = value.Begin;
                found = ProtobufStreamReader.ReadText(stream, value.End);
            }
        );
        return found;
    }

    /// <summary>Appends an entry to the end of the file, which protobuf merges into the repeated field.</summary>
    public static void Add(Stream stream, string key, string value)
    {
        stream.Position = stream.Length;
        ProtobufWriter.Write(
            stream,
            ModelMetadata,
            [.. ProtobufWriter.Text(EntryKey, key), .. ProtobufWriter.Text(EntryValue, value)]
        );
    }
}
