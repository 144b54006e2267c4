using OrleansMl.Core.Protobuf;
using static Google.Protobuf.WireFormat;

namespace OrleansMl.Core.Models;

/// <summary>The texts by key that an ONNX file may hold beside its graph.</summary>
public static class OnnxMetadata
{
    private const int ModelMetadata = 14;
    private const int EntryKey = 1;
    private const int EntryValue = 2;

    /// <summary>The text under a key, or null.</summary>
    /// <exception cref="InvalidDataException">That is no ONNX file.</exception>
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

    /// <summary>Adds a text at the file's end, where a protocol buffer takes further entries of a list.</summary>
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
