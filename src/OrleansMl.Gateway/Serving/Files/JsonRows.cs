using System.Buffers;
using System.Text.Json;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Gateway.Serving.Files;

/// <summary>Writes one JSON object per line: the row's line number, its original values, any ground truth, and the prediction or error.</summary>
internal sealed class JsonRows(ModelSignature signature, TableInputs inputs) : IRowFormat
{
    private static readonly JsonWriterOptions Options = new() { SkipValidation = true };

    public string ContentType => "application/x-ndjson";

    public void WriteHead(IBufferWriter<byte> target) { }

    public void Write(IBufferWriter<byte> target, RowPredictions answers)
    {
        var predictions = answers.Response is null
            ? null
            : new PredictionRows(answers.Response, signature);
        using var writer = new Utf8JsonWriter(target, Options);
        foreach (var (row, answer, rejected) in answers.Each())
        {
            writer.WriteStartObject();
            writer.WriteNumber("line"u8, answers.Batch.Lines[row]);
            writer.WriteStartObject("values"u8);
            for (var i = inputs.Written; i < inputs.Columns.Count; i++)
                writer.WriteString(inputs.Columns[i].Name, answers.Batch.Columns[i].Texts![row]);
            writer.WriteEndObject();
            writer.WriteStartObject("truth"u8);
            for (var i = 0; i < inputs.Truths.Count; i++)
            {
                writer.WritePropertyName(inputs.Truths[i].Output.Name);
                var column = inputs.Truths[i].Column;
                var values = answers.Batch.Columns[inputs.True + i];
                if (column.Shape.Count > 0)
                    writer.WriteRawValue(
                        TensorColumns.CellOf(column, values, row)?.ToString() ?? "null"
                    );
                else
                    WriteGroundTruth(writer, values, row);
            }
            writer.WriteEndObject();
            if (predictions is not null && answer >= 0)
            {
                writer.WritePropertyName("prediction"u8);
                predictions.Write(writer, answer, answers.Notes(row));
                WriteImputed(writer, answers.Imputed(row));
                WriteId(writer, answers.PredictionId, answer);
            }
            else
                writer.WriteString("error"u8, rejected);
            writer.WriteEndObject();
            writer.Flush();
            target.Write("\n"u8);
            writer.Reset();
        }
    }

    private static void WriteId(Utf8JsonWriter writer, string? id, int row)
    {
        if (id is null)
            return;
        writer.WriteString("predictionId"u8, id);
        writer.WriteNumber("predictionRow"u8, row);
    }

    private static void WriteImputed(Utf8JsonWriter writer, IEnumerable<CellNote> cells)
    {
        if (!cells.Any())
            return;
        writer.WriteStartObject("imputed"u8);
        foreach (var cell in cells)
            writer.WriteString(cell.Column, cell.Text);
        writer.WriteEndObject();
    }

    private static void WriteGroundTruth(Utf8JsonWriter writer, ColumnBatch values, int row)
    {
        if (values.Numbers is { } numbers && double.IsFinite(numbers[row]))
            writer.WriteNumberValue(numbers[row]);
        else if (values.Numbers is not null || values.Missing?[row] == true)
            writer.WriteNullValue();
        else if (values.Booleans is { } truths)
            writer.WriteBooleanValue(truths[row]);
        else if (values.Integers is { } integers)
            writer.WriteNumberValue(integers[row]);
        else
            writer.WriteStringValue(values.Texts![row]);
    }
}
