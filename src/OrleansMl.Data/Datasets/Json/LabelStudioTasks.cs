using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Core.Operations;
using OrleansMl.Updates.Tasks;

namespace OrleansMl.Data.Datasets.Json;

/// <summary>Label Studio's JSON export. A row has a task's <c>data</c>, and a column for each control that marks spans or choices.</summary>
internal sealed class LabelStudioTasks : ITaskLayout
{
    private readonly HashSet<string> _spans = [];
    private readonly SortedSet<string> _skippedTypes = new(StringComparer.Ordinal);
    private long _unannotated;
    private long _repeated;

    public IEnumerable<string> Notes
    {
        get
        {
            yield return "read as a Label Studio export: the columns are each task's data, spans and choices";
            if (_unannotated > 0)
                yield return $"{Plurals.Count(_unannotated, "task")} without an annotation {(_unannotated == 1 ? "was" : "were")} skipped";
            if (_repeated > 0)
                yield return $"{Plurals.Count(_repeated, "task has", "tasks have")} several annotations; the ground truth or else the first was read";
            if (_skippedTypes.Count > 0)
                yield return $"warning: results of the type {string.Join(", ", _skippedTypes)} were skipped; only spans of text and choices are read";
        }
    }

    public static bool Matches(JsonElement record) =>
        Member(record, "data").ValueKind is JsonValueKind.Object
        && AllAnnotations(record).ValueKind is JsonValueKind.Array;

    public bool Derives(string column) => _spans.Contains(column);

    public void Inspect(JsonElement record, string place)
    {
        var annotations = AnnotationsOf(record);
        _unannotated += annotations.Count == 0 ? 1 : 0;
        _repeated += annotations.Count > 1 ? 1 : 0;
        foreach (
            var result in annotations
                .Take(1)
                .SelectMany(annotation => Items(Member(annotation, "result")))
        )
        {
            if (SpanOf(result) is not null)
                _spans.Add(NameOf(result));
            else if (Items(Member(Member(result, "value"), "choices")).Count == 0)
                _skippedTypes.Add($"'{Member(result, "type")}'");
        }
    }

    public JsonObject? Flatten(JsonElement record)
    {
        if (
            AnnotationsOf(record) is not [var annotation, ..]
            || Member(record, "data") is not { ValueKind: JsonValueKind.Object } data
        )
            return null;

        var flat = JsonObject.Create(data)!;
        var results = Items(Member(annotation, "result"));
        foreach (var name in _spans)
        {
            var spans = results
                .Where(result => NameOf(result) == name)
                .Select(SpanOf)
                .OfType<TextSpan>();
            flat[ColumnOf(name)] = JsonNode.Parse(
                SpanText.Write(spans.Select(span => InCodePoints(span, data)))
            );
        }

        foreach (var result in results)
        {
            if (Items(Member(Member(result, "value"), "choices")) is [_, ..] choices)
                flat[ColumnOf(NameOf(result))] = string.Join(';', choices);
        }

        return flat;

        // The data may hold an earlier label under the control's name.
        string ColumnOf(string name) =>
            data.TryGetProperty(name, out _) ? $"{name}_annotation" : name;
    }

    /// <summary>Some versions count UTF-16 units, which shows where the offsets of those units cover the span's own text.</summary>
    private static TextSpan InCodePoints(TextSpan span, JsonElement data)
    {
        foreach (
            var field in data.EnumerateObject()
                .Where(field => field.Value.ValueKind is JsonValueKind.String)
        )
        {
            var text = field.Value.GetString()!;
            if (
                span is { Start: >= 0, Text: { } covered }
                && span.Start < span.End
                && span.End <= text.Length
                && text[span.Start..span.End] == covered
            )
                return span with
                {
                    Start = text[..span.Start].EnumerateRunes().Count(),
                    End = text[..span.End].EnumerateRunes().Count(),
                };
        }

        return span;
    }

    // The offsets in HTML and paragraphs count from an element.
    private static TextSpan? SpanOf(JsonElement result) =>
        Member(result, "type").ToString() is "labels"
        && Member(result, "value") is { ValueKind: JsonValueKind.Object } value
            ? SpanText.Parse($"[{value.GetRawText()}]")?[0]
            : null;

    private static string NameOf(JsonElement result) =>
        Member(result, "from_name").ToString() is [_, ..] name ? name : "label";

    private static JsonElement AllAnnotations(JsonElement record) =>
        record.TryGetProperty("annotations", out var annotations)
            ? annotations
            : Member(record, "completions");

    private static List<JsonElement> AnnotationsOf(JsonElement record) =>
        [
            .. Items(AllAnnotations(record))
                .Where(annotation =>
                    Member(annotation, "was_cancelled").ValueKind is not JsonValueKind.True
                )
                .OrderBy(annotation =>
                    Member(annotation, "ground_truth").ValueKind is not JsonValueKind.True
                ),
        ];

    private static List<JsonElement> Items(JsonElement list) =>
        list.ValueKind is JsonValueKind.Array ? [.. list.EnumerateArray()] : [];

    private static JsonElement Member(JsonElement parent, string name) =>
        parent.ValueKind is JsonValueKind.Object && parent.TryGetProperty(name, out var value)
            ? value
            : default;
}
