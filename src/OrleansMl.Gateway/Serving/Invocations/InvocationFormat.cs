using System.Buffers;
using System.Text.Json;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;
using OrleansMl.Gateway.Serving.Json;

namespace OrleansMl.Gateway.Serving.Invocations;

/// <summary>The request and response of one call in the format of <c>mlflow models serve</c>.</summary>
internal sealed class InvocationFormat(bool isCsv, int maxInstances)
{
    private List<string> _notes = [];

    /// <summary>Converts the body to that of a predict request.</summary>
    public ReadOnlyMemory<byte> ToInstances(ReadOnlySpan<byte> body, ModelSignature signature)
    {
        (var instances, _notes) = InvocationReader.Read(body, isCsv, signature, maxInstances);
        return instances;
    }

    /// <summary>Writes <c>{"predictions": […]}</c>, and <c>notes</c> if there are any.</summary>
    public void Write(
        IBufferWriter<byte> target,
        InferenceResponse response,
        ModelSignature signature,
        IReadOnlyList<CellNote> unseen
    )
    {
        using var writer = new Utf8JsonWriter(target);
        writer.WriteStartObject();
        writer.WriteStartArray("predictions"u8);
        new PredictionRows(response, signature).WriteBare(writer);
        writer.WriteEndArray();

        List<string> notes =
        [
            .. unseen.Select(note => note.DescribeUnseen()).Distinct(),
            .. _notes,
        ];
        if (notes.Count > 0)
        {
            writer.WritePropertyName("notes"u8);
            JsonSerializer.Serialize(writer, notes);
        }
        writer.WriteEndObject();
    }
}
