using System.Buffers;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Parsing;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Serving.Invocations;

/// <summary>Converts a CSV body with a header line to the <c>dataframe_split</c> form.</summary>
internal static class InvocationCsv
{
    private const string Name = "The CSV body";

    /// <exception cref="InvalidInputException">The body is not text, has no header line, or has an unclosed quotation mark.</exception>
    /// <exception cref="RequestException">The body has too many rows or columns.</exception>
    public static JsonDocument ToSplit(ReadOnlySpan<byte> body, int maxRows, List<string> notes)
    {
        // The reader holds all fields of a record, so they are counted first.
        foreach (var line in body.Split((byte)'\n'))
        {
            if (body[line].Count((byte)',') >= ListLimits.MaxItems)
                throw ListLimits.TooLong("columns");
        }

        // The body's limit bounds a record. The reader needs space for two more characters.
        var text = StrictText.Decode(body, Name);
        using var reader = new RecordReader(new StringReader(text), Name, ',', text.Length + 2)
        {
            IsVerbatim = true,
            ReturnsEmptyRecords = true,
        };
        do
        {
            if (!reader.Read())
                throw new InvalidInputException(
                    "The body is empty: expected CSV with a header line."
                );
        } while (IsBlank(reader));

        var json = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(json);
        writer.WriteStartObject();
        writer.WritePropertyName("columns");
        WriteRecord(reader, writer);
        var hasOneColumn = reader.Count == 1;

        var blankLines = 0;
        var rows = 0;
        writer.WriteStartArray("data");
        while (reader.Read())
        {
            if (IsBlank(reader))
                blankLines++;
            else if (++rows > maxRows)
                throw ListLimits.TooLong("rows", maxRows);
            else
                WriteRecord(reader, writer);
        }
        writer.WriteEndArray();
        writer.WriteEndObject();
        writer.Flush();

        if (blankLines > 0 && hasOneColumn)
            notes.Add(
                $"skipped {Plurals.Count(blankLines, "blank line")}; write a missing value as \"\""
            );
        return JsonDocument.Parse(json.WrittenMemory);
    }

    private static bool IsBlank(RecordReader reader) => reader is { IsEmpty: true, Count: 1 };

    private static void WriteRecord(RecordReader reader, Utf8JsonWriter writer)
    {
        writer.WriteStartArray();
        for (var field = 0; field < reader.Count; field++)
        {
            if (reader[field].IsEmpty)
                writer.WriteNullValue();
            else
                writer.WriteStringValue(reader.Untrimmed(field));
        }
        writer.WriteEndArray();
    }
}
