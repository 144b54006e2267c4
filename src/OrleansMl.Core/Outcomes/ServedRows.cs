using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Outcomes;

/// <summary>Writes the rows of a request, as the model received them, as JSON objects by column. Missing values are left out.</summary>
public static class ServedRows
{
    private const int MaxKeptBytes = 64 << 10;

    // Escaped letters would hide a value from an erasure's search.
    private static readonly JsonWriterOptions Options = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        SkipValidation = true,
    };

    // An entry lives as long as the version's signature is cached.
    private static readonly ConditionalWeakTable<ModelSignature, Column[]> Columns = [];

    [ThreadStatic]
    private static (Utf8JsonWriter Writer, ArrayBufferWriter<byte> Buffer)? _output;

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
        var columns = Columns.GetValue(signature, ListColumns);
        var tensors = new (InferenceTensor? Tensor, int Offset)[columns.Length];
        for (var i = 0; i < columns.Length; i++)
        {
            if (FindKept(kept, columns[i].Name) is null)
                tensors[i].Tensor = Find(inputs, columns[i].Input.Name, i);
        }

        var keys = FindKept(kept, key);
        var isKeyInput =
            keys is null && key is not null && Array.Exists(columns, column => column.Name == key);
        var written = new (string, string?)[rows];
        var (writer, buffer) = _output ??= CreateOutput();
        for (var row = 0; row < rows; row++)
        {
            buffer.ResetWrittenCount();
            writer.Reset();
            writer.WriteStartObject();
            for (var i = 0; i < kept.Count; i++)
            {
                if (
                    kept[i].Values[row] is { } cell
                    && imputed?.Contains((row, kept[i].Column)) != true
                )
                    writer.WriteString(kept[i].Column, cell);
            }

            for (var i = 0; i < columns.Length; i++)
            {
                if (tensors[i].Tensor is not { } tensor)
                    continue;

                // Strings have different lengths, so even a skipped one must be passed.
                var text =
                    tensor.Datatype is TensorDatatypes.Bytes
                        ? NextText(tensor, ref tensors[i].Offset)
                        : [];
                if (imputed?.Contains((row, columns[i].Name)) != true)
                    WriteCell(writer, columns[i], tensor, text, (row, rows));
            }

            writer.WriteEndObject();
            writer.Flush();
            var json = Encoding.UTF8.GetString(buffer.WrittenSpan);
            var value = isKeyInput ? ReadColumns([json]).GetValueOrDefault(key!)?[0] : keys?[row];
            written[row] = (json, value is not null && KeptColumns.IsKey(value) ? value : null);
        }

        if (buffer.Capacity > MaxKeptBytes)
            _output = null;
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

    private static Column[] ListColumns(ModelSignature signature) =>
        [
            .. from input in signature.Inputs.DistinctBy(input => input.Column ?? input.Name)
            let name = input.Column ?? input.Name
            select new Column(name, JsonEncodedText.Encode(name, Options.Encoder), input),
        ];

    private static (Utf8JsonWriter, ArrayBufferWriter<byte>) CreateOutput()
    {
        var buffer = new ArrayBufferWriter<byte>();
        return (new(buffer, Options), buffer);
    }

    // These two run for every input of every request, so they create no closure. Tensors mostly come in the signature's order.
    private static InferenceTensor? Find(
        IReadOnlyList<InferenceTensor> tensors,
        string name,
        int expected
    )
    {
        for (var i = 0; i < tensors.Count; i++)
        {
            var tensor = tensors[(expected + i) % tensors.Count];
            if (tensor.Name == name)
                return tensor;
        }

        return null;
    }

    private static string?[]? FindKept(IReadOnlyList<KeptColumn> kept, string? name)
    {
        for (var i = 0; i < kept.Count; i++)
        {
            if (kept[i].Column == name)
                return kept[i].Values;
        }

        return null;
    }

    private static ReadOnlySpan<byte> NextText(InferenceTensor tensor, ref int offset)
    {
        var data = tensor.Data.Span[offset..];
        var text = data.Slice(sizeof(int), BinaryPrimitives.ReadInt32LittleEndian(data));
        offset += sizeof(int) + text.Length;
        return text;
    }

    private static void WriteCell(
        Utf8JsonWriter writer,
        Column column,
        InferenceTensor tensor,
        ReadOnlySpan<byte> text,
        (int Row, int Rows) place
    )
    {
        var (row, rows) = place;
        var data = tensor.Data.Span;
        if (tensor.Datatype is TensorDatatypes.Bytes)
        {
            if (!text.IsEmpty)
                writer.WriteString(column.Json, text);
        }
        else if (tensor.Datatype is "BOOL")
        {
            writer.WriteBoolean(column.Json, data[row] != 0);
        }
        else if (column.Input.Kind is ColumnKind.Date)
        {
            if (TensorElement.Integer(tensor.Datatype, data, row) is { } date)
                writer.WriteString(column.Json, DatasetDates.Format(date));
        }
        else if (column.Input.Kind is ColumnKind.Vector)
        {
            var width = TensorElement.Elements(tensor) / rows;
            writer.WriteStartArray(column.Json);
            for (var i = row * width; i < (row + 1) * width; i++)
                WriteNumber(writer, tensor, i, TensorElement.Number(tensor.Datatype, data, i));
            writer.WriteEndArray();
        }
        else if (
            TensorElement.Number(tensor.Datatype, data, row) is var number
            && double.IsFinite(number)
        )
        {
            writer.WritePropertyName(column.Json);
            WriteNumber(writer, tensor, row, number);
        }
    }

    // The shortest form of a 32-bit number is the one that the caller sent: 0.1, and not 0.10000000149.
    private static void WriteNumber(
        Utf8JsonWriter writer,
        InferenceTensor tensor,
        int index,
        double number
    )
    {
        if (!double.IsFinite(number))
            writer.WriteNullValue();
        else if (tensor.Datatype is "INT64")
            writer.WriteNumberValue(MemoryMarshal.Cast<byte, long>(tensor.Data.Span)[index]);
        else if (tensor.Datatype is "FP32")
            writer.WriteNumberValue((float)number);
        else
            writer.WriteNumberValue(number);
    }

    private sealed record Column(string Name, JsonEncodedText Json, TensorSignature Input);
}
