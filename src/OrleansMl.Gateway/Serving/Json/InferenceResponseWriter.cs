using System.Buffers;
using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Gateway.Serving.Json;

/// <summary>Writes an inference response as Open Inference Protocol JSON and returns the binary data that follows it.</summary>
internal static class InferenceResponseWriter
{
    private static readonly JsonWriterOptions Options = new() { SkipValidation = true };

    // The writer scans any other name for characters to escape, each time.
    private static readonly JsonEncodedText ModelNameKey = JsonEncodedText.Encode("model_name");
    private static readonly JsonEncodedText ModelVersionKey = JsonEncodedText.Encode(
        "model_version"
    );
    private static readonly JsonEncodedText OutputsKey = JsonEncodedText.Encode("outputs");
    private static readonly JsonEncodedText NameKey = JsonEncodedText.Encode("name");
    private static readonly JsonEncodedText DatatypeKey = JsonEncodedText.Encode("datatype");
    private static readonly JsonEncodedText ShapeKey = JsonEncodedText.Encode("shape");
    private static readonly JsonEncodedText ParametersKey = JsonEncodedText.Encode("parameters");
    private static readonly JsonEncodedText BinaryDataSizeKey = JsonEncodedText.Encode(
        "binary_data_size"
    );
    private static readonly JsonEncodedText DataKey = JsonEncodedText.Encode("data");

    // Safe to reuse: writing is synchronous on one thread, and the writer retains no earlier output.
    [ThreadStatic]
    private static Utf8JsonWriter? _writer;

    /// <summary>Writes the JSON.</summary>
    /// <param name="requested">The requested outputs and their formats.</param>
    /// <param name="labels">The model's class labels.</param>
    /// <param name="id">The request ID.</param>
    /// <param name="isBinary">Whether outputs are binary by default.</param>
    /// <returns>The bytes of the binary outputs, in the order of the JSON; null when there are none.</returns>
    public static List<ReadOnlyMemory<byte>>? Write(
        IBufferWriter<byte> target,
        InferenceResponse response,
        IReadOnlyList<RequestedOutput> requested,
        IReadOnlyList<string> labels,
        string? id = null,
        bool isBinary = false
    )
    {
        var writer = _writer ??= new Utf8JsonWriter(target, Options);
        writer.Reset(target);
        List<ReadOnlyMemory<byte>>? binary = null;
        writer.WriteStartObject();
        writer.WriteString(ModelNameKey, response.Model);
        WriteVersion(writer, response.Version);
        if ((id ?? response.Id) is { } text)
            writer.WriteString("id"u8, text);
        if (response.FeatureSnapshot is { } snapshot)
        {
            writer.WriteStartObject(ParametersKey);
            writer.WriteNumber("feature_snapshot"u8, snapshot);
            writer.WriteEndObject();
        }
        writer.WriteStartArray(OutputsKey);
        for (var i = 0; i < response.Outputs.Count; i++)
        {
            var output = response.Outputs[i];
            var wanted = Find(requested, output.Name);
            var tensor =
                wanted.Classes > 0 ? TopClasses.Of(output, wanted.Classes, labels) : output;
            if (wanted.IsBinary ?? isBinary)
            {
                WriteBinary(writer, tensor);
                (binary ??= new(response.Outputs.Count)).Add(tensor.Data);
            }
            else
            {
                WriteTensor(writer, tensor);
            }
        }
        writer.WriteEndArray();
        writer.WriteEndObject();
        writer.Flush();
        return binary;
    }

    private static RequestedOutput Find(IReadOnlyList<RequestedOutput> requested, string name)
    {
        for (var i = 0; i < requested.Count; i++)
        {
            if (requested[i].Name == name)
                return requested[i];
        }
        return default;
    }

    private static void WriteVersion(Utf8JsonWriter writer, int version)
    {
        Span<byte> digits = stackalloc byte[11];
        version.TryFormat(digits, out var length, provider: CultureInfo.InvariantCulture);
        writer.WriteString(ModelVersionKey, digits[..length]);
    }

    private static void WriteBinary(Utf8JsonWriter writer, InferenceTensor tensor)
    {
        WriteHead(writer, tensor);
        writer.WriteStartObject(ParametersKey);
        writer.WriteNumber(BinaryDataSizeKey, tensor.Data.Length);
        writer.WriteEndObject();
        writer.WriteEndObject();
    }

    private static void WriteTensor(Utf8JsonWriter writer, InferenceTensor tensor)
    {
        WriteHead(writer, tensor);
        writer.WriteStartArray(DataKey);
        var cursor = new TensorCursor(tensor);
        while (!cursor.AtEnd)
            cursor.WriteNext(writer);
        writer.WriteEndArray();
        writer.WriteEndObject();
    }

    private static void WriteHead(Utf8JsonWriter writer, InferenceTensor tensor)
    {
        writer.WriteStartObject();
        writer.WriteString(NameKey, tensor.Name);
        writer.WriteString(DatatypeKey, tensor.Datatype);
        writer.WriteStartArray(ShapeKey);
        for (var i = 0; i < tensor.Shape.Count; i++)
            writer.WriteNumberValue(tensor.Shape[i]);
        writer.WriteEndArray();
    }
}
