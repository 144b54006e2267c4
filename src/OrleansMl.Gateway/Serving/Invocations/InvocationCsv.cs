using System.Text;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;

namespace OrleansMl.Gateway.Serving.Invocations;

/// <summary>Converts a CSV body with a header line to the <c>dataframe_split</c> form.</summary>
internal static class InvocationCsv
{
    /// <exception cref="InvalidInputException">There is no header line, or a quotation mark is not closed.</exception>
    public static JsonObject ToSplit(ReadOnlySpan<byte> utf8, List<string> notes)
    {
        var text = Encoding.UTF8.GetString(utf8).TrimStart('\uFEFF');
        var rows = ReadRows(text, out var blankLines);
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
        blankLines = 0;
        List<JsonArray> rows = [];
        var position = 0;
        while (position < text.Length)
        {
            if (text[position] is '\r' or '\n')
            {
                var endsCrLf = position > 0 && text[position - 1] == '\r' && text[position] == '\n';
                if (rows.Count > 0 && !endsCrLf)
                    blankLines++;
                position++;
                continue;
            }

            JsonArray row = [];
            do
            {
                var cell = ReadCell(text, ref position);
                row.Add(cell.Length == 0 ? null : JsonValue.Create(cell));
            } while (position < text.Length && text[position++] == ',');
            rows.Add(row);
        }
        return rows;
    }

    private static string ReadCell(string text, ref int position)
    {
        var start = position;
        var mayBeQuoted = position < text.Length && text[position] == '"';
        var isInQuotes = false;
        for (
            ;
            position < text.Length && (isInQuotes || text[position] is not (',' or '\r' or '\n'));
            position++
        )
            isInQuotes ^= mayBeQuoted && text[position] == '"';

        var cell = text[start..position];
        if (!mayBeQuoted)
            return cell;

        return !isInQuotes && cell[^1] == '"'
            ? cell[1..^1].Replace("\"\"", "\"", StringComparison.Ordinal)
            : throw new InvalidInputException(
                $"The CSV cell at character {start + 1} starts with a quotation mark but does not end with one."
            );
    }
}
