using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Protobuf;
using static OrleansMl.Core.Graphs.Ir.StringStringEntryProto;

namespace OrleansMl.Core.OnnxFiles;

/// <summary>Reads and writes an ONNX file's key-value metadata.</summary>
public static class OnnxMetadata
{
    /// <summary>Returns a key's value, or null.</summary>
    /// <exception cref="InvalidDataException">The stream is not an ONNX file.</exception>
    public static string? Find(Stream stream, string key) =>
        Find(OnnxField.ModelOf(stream).Fields(ModelProto.MetadataPropsFieldNumber), key);

    /// <summary>Returns the last value that some entries give a key, or null.</summary>
    public static string? Find(IEnumerable<OnnxField> entries, string key) =>
        entries
            .Where(entry => entry[KeyFieldNumber].ReadText() == key)
            .Select(entry => entry[ValueFieldNumber].ReadText())
            .LastOrDefault();

    /// <summary>Appends an entry to the end of the file, which protobuf merges into the repeated field.</summary>
    public static void Add(Stream stream, string key, string value)
    {
        stream.Position = stream.Length;
        ProtobufWriter.Write(
            stream,
            ModelProto.MetadataPropsFieldNumber,
            [
                .. ProtobufWriter.Text(KeyFieldNumber, key),
                .. ProtobufWriter.Text(ValueFieldNumber, value),
            ]
        );
    }
}
