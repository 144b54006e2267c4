using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Erasure.Links;
using OrleansMl.Core.Reports.Robustness;

namespace OrleansMl.Core.Erasure;

/// <summary>Finds and redacts erased values in JSON documents and events.</summary>
public static class JsonEraser
{
    /// <summary>The fields in which the cluster's own records quote data or hold free text.</summary>
    public static IReadOnlySet<string> ProseFields { get; } =
        "decisionReason description error example examples expectations message note notes problems reading reason source sources tags text value"
            .Split(' ')
            .ToHashSet();

    /// <summary>Returns whether an event belongs to an erased entity or mentions one.</summary>
    public static bool Concerns(ErasedValues values, EventMessage message)
    {
        if (
            values.OccursIn($"{message.Id} {message.Type}")
            || values.Identifies(message.Key, "", [])
        )
            return true;

        try
        {
            using var document = JsonDocument.Parse(message.Data);
            return Concerns(values, document.RootElement);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return values.OccursIn(message.Data.Span);
        }
    }

    /// <summary>Returns whether a document belongs to an erased entity or mentions one.</summary>
    public static bool Concerns(ErasedValues values, JsonElement document) =>
        Cells(document, "")
            .Any(cell =>
                values.Identifies(cell.Text, cell.Field, [], cell.Kind)
                || values.Redact(cell.Text, cell.Field) != cell.Text
            );

    /// <summary>Returns whose document it is by its named fields; null if it has none.</summary>
    public static RowOwner? FindOwner(ErasedValues values, JsonElement document)
    {
        RowOwner? owner = null;
        foreach (var (field, text, kind) in Cells(document, ""))
        {
            if (string.IsNullOrWhiteSpace(text) || !values.Names(field))
                continue;
            if (values.Identifies(text, field, [], kind))
                return RowOwner.Erased;
            owner = RowOwner.Other;
        }
        return owner;
    }

    /// <summary>Redacts the strings of a JSON document, or else the plain text. Returns the same instance if nothing changes.</summary>
    /// <param name="values">The erased values.</param>
    /// <param name="fields">Limits redaction to the contents of these fields, so that references stay valid. Null redacts all.</param>
    public static string Redact(
        ErasedValues values,
        string text,
        IReadOnlySet<string>? fields = null
    )
    {
        try
        {
            if (text is ['{' or '[', ..] && JsonNode.Parse(text) is { } root)
                return Redact(values, root, fields, column: null) ? root.ToJsonString() : text;
        }
        catch (Exception error)
            when (error is JsonException or ArgumentException or InvalidOperationException)
        {
            // The text only looks like JSON.
        }
        return fields is null ? values.Redact(text) : text;
    }

    /// <summary>Redacts the <see cref="ProseFields"/> of a record. Returns the same instance if nothing changes.</summary>
    public static T RedactRecord<T>(ErasedValues values, T record)
        where T : class
    {
        var root = JsonSerializer.SerializeToNode(record, ContractsJson.Options);
        return Redact(values, root, ProseFields, column: null)
            ? root.Deserialize<T>(ContractsJson.Options)!
            : record;
    }

    private static bool Redact(
        ErasedValues values,
        JsonNode? node,
        IReadOnlySet<string>? fields,
        string? column
    )
    {
        var changed = false;
        switch (node)
        {
            case JsonObject members:
                // Anomalies and outliers quote a cell next to the name of its column.
                var quoted = (members["column"] ?? members["feature"]) is JsonValue name
                    ? name.ToString()
                    : null;
                foreach (var (key, member) in members.ToList())
                    changed |= Redact(
                        values,
                        member,
                        fields?.Contains(key) == false ? fields : null,
                        quoted
                    );
                break;
            case JsonArray items:
                foreach (var item in items.ToList())
                    changed |= Redact(values, item, fields, column);
                break;
            case JsonValue value when fields is null && value.TryGetValue(out string? text):
                var redacted =
                    column is not null && values.Identifies(text, column, [])
                        ? ErasedValues.Placeholder
                        : values.Redact(text);
                changed = redacted != text;
                if (changed)
                    value.ReplaceWith(redacted);
                break;
        }
        return changed;
    }

    private static IEnumerable<(string Field, string Text, ColumnKind Kind)> Cells(
        JsonElement element,
        string field
    ) =>
        element.ValueKind switch
        {
            JsonValueKind.Object => element
                .EnumerateObject()
                .SelectMany(member =>
                    Cells(member.Value, FieldOf(element, member))
                        .Append(("", member.Name, ColumnKind.Text))
                ),
            JsonValueKind.Array => element.EnumerateArray().SelectMany(item => Cells(item, field)),
            JsonValueKind.Number
                when element.TryGetDecimal(out var number) && decimal.IsInteger(number) =>
            [
                (field, number.ToString("0", CultureInfo.InvariantCulture), ColumnKind.Integer),
            ],
            JsonValueKind.Number or JsonValueKind.String =>
            [
                (field, element.ToString(), ColumnKind.Text),
            ],
            _ => [],
        };

    // A tensor of the Open Inference Protocol has its column's name next to its data.
    private static string FieldOf(JsonElement parent, JsonProperty member) =>
        member.NameEquals("data") && parent.TryGetProperty("name", out var name)
            ? name.ToString()
            : member.Name;
}
