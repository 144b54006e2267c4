using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace OrleansMl.Updates.Tasks;

/// <summary>Reads and writes a text's spans as JSON: a list of objects with <c>start</c>, <c>end</c> and <c>label</c>, or of such triples. It also reads the names that doccano and Label Studio give these keys.</summary>
public static class SpanText
{
    private static readonly JsonWriterOptions Compact = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Returns the spans in a value, or null if it is anything else.</summary>
    public static IReadOnlyList<TextSpan>? Parse(ReadOnlySpan<char> value)
    {
        // Imports ask this of every string, so most values must be ruled out without a parser.
        if (value.Trim() is not ['[', .. var items, ']'])
            return null;
        if (items.IsWhiteSpace())
            return [];
        if (items.TrimStart()[0] is not ('{' or '[') || !items.Contains('"'))
            return null;

        try
        {
            using var json = JsonDocument.Parse(value.ToString());
            var spans = json.RootElement.EnumerateArray().Select(Read).ToList();
            return spans.Contains(null) ? null : [.. spans.OfType<TextSpan>()];
        }
        catch (Exception error)
            when (error is JsonException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }

    /// <summary>Returns spans as a list of objects.</summary>
    public static string Write(IEnumerable<TextSpan> spans)
    {
        ArgumentNullException.ThrowIfNull(spans);

        var buffer = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(buffer, Compact);
        json.WriteStartArray();
        foreach (var span in spans)
        {
            json.WriteStartObject();
            json.WriteNumber("start", span.Start);
            json.WriteNumber("end", span.End);
            json.WriteString("label", span.Label);
            if (span.Text is not null)
                json.WriteString("text", span.Text);
            if (span.Score is { } score)
                json.WriteNumber("score", score);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.Flush();
        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    private static TextSpan? Read(JsonElement item)
    {
        if (item.ValueKind is JsonValueKind.Array)
            return item.GetArrayLength() == 3 ? Create(item[0], item[1], item[2]) : null;

        if (
            (Find("start", "start_offset"), Find("end", "end_offset"), Find("label", "labels"))
            is not
            ({ } start, { } end, { } label)
        )
            return null;

        if (label.ValueKind is JsonValueKind.Array && label.GetArrayLength() == 1)
            label = label[0];

        var span = Create(start, end, label);
        return span is not null && item.TryGetProperty("text", out var text)
            ? span with
            {
                Text = text.GetString(),
            }
            : span;

        JsonElement? Find(string name, string other) =>
            item.TryGetProperty(name, out var value) || item.TryGetProperty(other, out value)
                ? value
                : null;
    }

    private static TextSpan? Create(JsonElement start, JsonElement end, JsonElement label) =>
        label.GetString() is [_, ..] name ? new(start.GetInt32(), end.GetInt32(), name) : null;
}
