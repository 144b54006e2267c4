using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Parsing;

namespace OrleansMl.Gateway.Serving.Invocations;

/// <summary>Converts a CSV body with a header line to the <c>dataframe_split</c> form.</summary>
internal static class InvocationCsv
{
    private const string Name = "The CSV body";

    /// <exception cref="InvalidInputException">The body is not text, has no header line, or has an unclosed quotation mark.</exception>
    public static JsonObject ToSplit(ReadOnlySpan<byte> body, List<string> notes)
    {
        var rows = ReadRows(StrictText.Decode(body, Name), out var blankLines);
        if (rows.Count == 0)
            throw new InvalidInputException("The body is empty: expected CSV with a header line.");

        if (blankLines > 0 && rows[0].Count == 1)
            notes.Add(
                $"skipped {Plurals.Count(blankLines, "blank line")}; write a missing value as \"\""
            );

        return new JsonObject
        {
            ["columns"] = rows[0],
            ["data"] = new JsonArray([.. rows.Skip(1)]),
        };
    }

    private static List<JsonArray> ReadRows(string text, out int blankLines)
    {
        // The body's limit bounds a record. The reader needs space for two more characters.
        using var reader = new RecordReader(new StringReader(text), Name, ',', text.Length + 2)
        {
            IsVerbatim = true,
            ReturnsEmptyRecords = true,
        };

        blankLines = 0;
        List<JsonArray> rows = [];
        while (reader.Read())
        {
            if (reader is not { IsEmpty: true, Count: 1 })
                rows.Add([.. Enumerable.Range(0, reader.Count).Select(ReadCell)]);
            else if (rows.Count > 0)
                blankLines++;
        }
        return rows;

        JsonNode? ReadCell(int field) =>
            reader[field].IsEmpty ? null : JsonValue.Create(reader.Untrimmed(field).ToString());
    }
}
