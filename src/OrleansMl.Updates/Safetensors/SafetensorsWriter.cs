using System.Buffers;
using System.Buffers.Binary;
using System.Text.Json;

namespace OrleansMl.Updates.Safetensors;

/// <summary>Writes safetensors files deterministically.</summary>
public static class SafetensorsWriter
{
    private const int Alignment = 8;

    /// <summary>Writes a whole file.</summary>
    public static void Write(Stream stream, SafetensorsFile file)
    {
        var header = SafetensorsHeader.Of(
            file.Tensors.Select(static t => (t.Name, t.Type, t.Shape)),
            file.Metadata
        );
        stream.Write(Header(header));
        foreach (var tensor in file.Tensors)
            stream.Write(tensor.Data.Span);
    }

    /// <summary>Serializes the header with its length prefix and padding.</summary>
    public static byte[] Header(SafetensorsHeader file)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer))
        {
            json.WriteStartObject();
            if (file.Metadata.Count > 0)
            {
                json.WriteStartObject(SafetensorsReader.MetadataKey);
                foreach (
                    var (key, value) in file.Metadata.OrderBy(p => p.Key, StringComparer.Ordinal)
                )
                    json.WriteString(key, value);
                json.WriteEndObject();
            }
            foreach (var tensor in file.Entries)
            {
                json.WriteStartObject(tensor.Name);
                json.WriteString("dtype", tensor.Type.ToString());
                json.WriteStartArray("shape");
                foreach (var size in tensor.Shape)
                    json.WriteNumberValue(size);
                json.WriteEndArray();
                json.WriteStartArray("data_offsets");
                json.WriteNumberValue(tensor.Begin);
                json.WriteNumberValue(tensor.End);
                json.WriteEndArray();
                json.WriteEndObject();
            }
            json.WriteEndObject();
        }
        // Spaces after the JSON align the arrays, as the format's own writer does.
        var padding = (Alignment - (buffer.WrittenCount % Alignment)) % Alignment;
        buffer.GetSpan(padding)[..padding].Fill((byte)' ');
        buffer.Advance(padding);
        var header = new byte[sizeof(long) + buffer.WrittenCount];
        BinaryPrimitives.WriteInt64LittleEndian(header, buffer.WrittenCount);
        buffer.WrittenSpan.CopyTo(header.AsSpan(sizeof(long)));
        return header;
    }
}
