using System.Buffers;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Outcomes;

/// <summary>Writes the rows of a request, as the model received them, as JSON objects by column. Missing values are left out.</summary>
public static class ServedRows
{
    // Escaped letters would hide a value from an erasure's search.
    private static readonly JsonWriterOptions Options = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        SkipValidation = true,
    };

    /// <summary>Returns each row with the value of its key, which is null if the row has none.</summary>
    /// <param name="inputs">The model's inputs, with their features.</param>
    /// <param name="call">The call, with its kept columns and imputed cells.</param>
    /// <param name="key">The column by which outcomes are reported, or null.</param>
    public static (string Json, string? Key)[] Write(
        ModelSignature signature,
        IReadOnlyList<InferenceTensor> inputs,
        in InferenceCall call,
        string? key,
        int rows
    )
    {
        var kept = call.Kept ?? [];
        var imputed = call.Imputed?.Select(cell => (cell.Row, cell.Column)).ToHashSet();
        List<(string Column, string?[] Cells, bool IsRaw)> columns =
        [
            .. kept.Select(each => (each.Column, each.Values, false)),
        ];
        foreach (var input in signature.Inputs)
        {
            var column = input.Column ?? input.Name;
            if (Find(inputs, input.Name) is { } tensor && !Contains(columns, column))
                columns.Add(
                    (
                        column,
                        Read(tensor, input.Kind, rows),
                        tensor.Datatype != TensorDatatypes.Bytes
                            && input.Kind is not ColumnKind.Date
                    )
                );
        }

        var keys = columns.Find(each => each.Column == key).Cells;
        var written = new (string, string?)[rows];
        var buffer = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(buffer, Options);
        for (var row = 0; row < rows; row++)
        {
            buffer.ResetWrittenCount();
            writer.Reset();
            writer.WriteStartObject();
            foreach (var (column, cells, isRaw) in columns)
            {
                if (cells[row] is not { } cell || imputed?.Contains((row, column)) == true)
                    continue;

                writer.WritePropertyName(column);
                if (isRaw)
                    writer.WriteRawValue(cell, skipInputValidation: true);
                else
                    writer.WriteStringValue(cell);
            }

            writer.WriteEndObject();
            writer.Flush();
            written[row] = (
                Encoding.UTF8.GetString(buffer.WrittenSpan),
                keys?[row] is { } value && KeptColumns.IsKey(value) ? value : null
            );
        }

        return written;
    }

    /// <summary>Returns the cells of written rows by column, as text.</summary>
    internal static Dictionary<string, string?[]> ReadColumns(IReadOnlyList<string> rows)
    {
        Dictionary<string, string?[]> columns = [];
        foreach (var (row, json) in rows.Index())
        {
            using var document = JsonDocument.Parse(json);
            foreach (var cell in document.RootElement.EnumerateObject())
            {
                ref var cells = ref CollectionsMarshal.GetValueRefOrAddDefault(
                    columns,
                    cell.Name,
                    out _
                );
                (cells ??= new string?[rows.Count])[row] = cell.Value.ToString();
            }
        }

        return columns;
    }

    // These two run for every input of every request, so they create no closure.
    private static InferenceTensor? Find(IReadOnlyList<InferenceTensor> tensors, string name)
    {
        for (var i = 0; i < tensors.Count; i++)
        {
            if (tensors[i].Name == name)
                return tensors[i];
        }

        return null;
    }

    private static bool Contains(
        List<(string Column, string?[] Cells, bool IsRaw)> columns,
        string name
    )
    {
        foreach (var column in columns)
        {
            if (column.Column == name)
                return true;
        }

        return false;
    }

    private static string?[] Read(InferenceTensor tensor, ColumnKind? kind, int rows)
    {
        if (tensor.Datatype is TensorDatatypes.Bytes or "BOOL" || kind is ColumnKind.Date)
            return ElementTexts.Of(tensor, kind is ColumnKind.Date);

        var cells = new string?[rows];
        var width = TensorElement.Elements(tensor) / rows;
        for (var row = 0; row < rows; row++)
            cells[row] =
                kind is ColumnKind.Vector
                    ? $"[{string.Join(',', Enumerable.Range(row * width, width).Select(index => Format(tensor, index) ?? "null"))}]"
                    : Format(tensor, row);
        return cells;
    }

    private static string? Format(InferenceTensor tensor, int index)
    {
        if (tensor.Datatype is "INT64")
            return TensorElement
                .Integer(tensor.Datatype, tensor.Data.Span, index)
                ?.ToString(CultureInfo.InvariantCulture);

        // The shortest form of a 32-bit number is the one that the caller sent: 0.1, and not 0.10000000149.
        var number = TensorElement.Number(tensor.Datatype, tensor.Data.Span, index);
        if (!double.IsFinite(number))
            return null;
        return tensor.Datatype is "FP32"
            ? ((float)number).ToString(CultureInfo.InvariantCulture)
            : number.ToString(CultureInfo.InvariantCulture);
    }
}
