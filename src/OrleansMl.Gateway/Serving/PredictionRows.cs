using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Gateway.Serving.Json;

namespace OrleansMl.Gateway.Serving;

/// <summary>Splits an inference response into one <see cref="Prediction"/> per instance.</summary>
internal sealed class PredictionRows
{
    private readonly PredictedClasses? _classes;
    private readonly TensorRows[] _outputs;
    private readonly TensorRows? _value;
    private readonly int _auxiliary;

    public PredictionRows(InferenceResponse response, ModelSignature signature)
    {
        _classes = PredictedClasses.Find(response, signature);
        _outputs = [.. response.Outputs.Select(output => new TensorRows(output))];
        var predicted = ModelOutputs.CountPredictionTensors(signature);
        _auxiliary = signature.Outputs.Count - predicted;
        // Explanation outputs follow the model's outputs.
        if (
            _classes is null
            && signature.Task == "regression"
            && predicted == 1
            && _outputs is [{ Tensor: var only } first, ..]
            && only.Datatype is not ("BYTES" or "BOOL")
            && only.Shape.Skip(1).All(d => d == 1)
        )
            _value = first;
    }

    public int Count => _outputs.Length > 0 ? _outputs[0].Count : 0;

    /// <summary>Writes one instance's prediction as a JSON object.</summary>
    /// <param name="notes">Notes about the instance. The property is omitted if there are none.</param>
    public void Write(Utf8JsonWriter writer, int row, ReadOnlySpan<string> notes)
    {
        writer.WriteStartObject();
        _classes?.Write(writer, row);
        if (_value is not null)
        {
            writer.WritePropertyName("value"u8);
            _value[row].WriteNext(writer);
        }
        writer.WritePropertyName("outputs"u8);
        WriteOutputs(writer, row);
        if (notes.Length > 0)
        {
            writer.WriteStartArray("notes"u8);
            foreach (var note in notes)
                writer.WriteStringValue(note);
            writer.WriteEndArray();
        }
        writer.WriteEndObject();
    }

    /// <summary>Writes each row as its label or value alone, or as its outputs if it has neither.</summary>
    public void WriteBare(Utf8JsonWriter writer)
    {
        // More outputs than a label and its probabilities are further targets, which a label alone would drop.
        var classes = _outputs.Length - _auxiliary <= 2 ? _classes : null;
        var isLiteral = classes?.Names.All(IsJsonLiteral) == true;
        for (var row = 0; row < Count; row++)
        {
            var label = classes?.Read(row).Label;
            if (label is not null && isLiteral && IsJsonLiteral(label))
                writer.WriteRawValue(label);
            else if (label is not null)
                writer.WriteStringValue(label);
            else if (_value is not null)
                _value[row].WriteNext(writer);
            else if (_outputs is [var only])
                WriteOutput(writer, only, row);
            else
                WriteOutputs(writer, row);
        }
    }

    private static bool IsJsonLiteral(string label) =>
        label is "true" or "false"
        || (
            long.TryParse(label, CultureInfo.InvariantCulture, out var number)
            && $"{number}" == label
        );

    private void WriteOutputs(Utf8JsonWriter writer, int row)
    {
        writer.WriteStartObject();
        foreach (var output in _outputs)
        {
            writer.WritePropertyName(output.Tensor.Name);
            WriteOutput(writer, output, row);
        }
        writer.WriteEndObject();
    }

    private static void WriteOutput(Utf8JsonWriter writer, TensorRows output, int row)
    {
        var isBatched = output.Count > row;
        var cursor = isBatched ? output[row] : output.All;
        WriteNested(
            writer,
            ref cursor,
            output.Tensor.Shape,
            isBatched && output.Tensor.Shape.Count > 0 ? 1 : 0
        );
    }

    private static void WriteNested(
        Utf8JsonWriter writer,
        ref TensorCursor cursor,
        IReadOnlyList<long> shape,
        int level
    )
    {
        if (level == shape.Count)
        {
            cursor.WriteNext(writer);
            return;
        }
        writer.WriteStartArray();
        for (long i = 0; i < shape[level]; i++)
            WriteNested(writer, ref cursor, shape, level + 1);
        writer.WriteEndArray();
    }
}
