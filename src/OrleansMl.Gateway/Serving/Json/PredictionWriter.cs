using System.Buffers;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Gateway.Serving.Json;

/// <summary>Writes an inference response as one <see cref="Prediction"/> per instance.</summary>
internal static class PredictionWriter
{
    private static readonly JsonWriterOptions Options = new() { SkipValidation = true };

    /// <summary>Writes the response body.</summary>
    /// <param name="signature">The signature of the version that served the request.</param>
    /// <param name="unseen">Categories not seen in training, in instance order.</param>
    public static void Write(
        IBufferWriter<byte> target,
        InferenceResponse response,
        ModelSignature signature,
        IReadOnlyList<CellNote> unseen
    )
    {
        using var writer = new Utf8JsonWriter(target, Options);
        writer.WriteStartObject();
        writer.WriteString("model"u8, response.Model);
        writer.WriteNumber("version"u8, response.Version);
        if (response.PredictionId is { } id)
            writer.WriteString("predictionId"u8, id.ToString());
        if (response.FeatureSnapshot is { } snapshot)
            writer.WriteNumber("featureSnapshot"u8, snapshot);
        if (response.Features is { } features)
        {
            writer.WritePropertyName("features"u8);
            JsonSerializer.Serialize(writer, features, ContractsJson.Options);
        }
        writer.WriteStartArray("predictions"u8);
        var predictions = new PredictionRows(response, signature);
        var notes = new List<string>();
        var note = 0;
        for (var row = 0; row < predictions.Count; row++)
        {
            notes.Clear();
            for (; note < unseen.Count && unseen[note].Row == row; note++)
                notes.Add(unseen[note].DescribeUnseen());
            if (response.IsUnstored)
                notes.Add(InferenceResponse.UnstoredNote);
            predictions.Write(
                writer,
                row,
                System.Runtime.InteropServices.CollectionsMarshal.AsSpan(notes)
            );
        }
        writer.WriteEndArray();
        writer.WriteEndObject();
    }
}
