using System.Text;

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
        ProtobufFields.Walk(
            stream,
            stream.Length,
            (field, wire, entryEnd) =>
            {
                if (field != ModelMetadata || wire is not ProtobufWire.Bytes)
                    return;
                var (name, value) = ("", (Begin: 0L, End: 0L));
                ProtobufFields.Walk(
                    stream,
                    entryEnd,
                    (inner, innerWire, end) =>
                    {
                        if (innerWire is not ProtobufWire.Bytes)
                            return;
                        if (inner == EntryKey)
                            name = ProtobufFields.ReadText(stream, end);
                        else if (inner == EntryValue)
                            value = (stream.Position, end);
                    }
                );
                if (name != key)
                    return;
                stream.Position = value.Begin;
                found = ProtobufFields.ReadText(stream, value.End);
            }
        );
        return found;
    }

    /// <summary>Adds a text at the file's end, where a protocol buffer takes further entries of a list.</summary>
    public static void Add(Stream stream, string key, string value)
    {
        using var entry = new MemoryStream();
        ProtobufFields.Write(entry, EntryKey, Encoding.UTF8.GetBytes(key));
        ProtobufFields.Write(entry, EntryValue, Encoding.UTF8.GetBytes(value));
        stream.Position = stream.Length;
        ProtobufFields.Write(stream, ModelMetadata, entry.GetBuffer().AsSpan(0, (int)entry.Length));
    }
}
