using System.Text.Json;
using System.Text.Json.Nodes;

namespace OrleansMl.Silo.Tests.Security.Leaks;

/// <summary>
/// Generates a value for a JSON schema from the <see cref="Samples"/>. Variant 0 has only the required fields. The others have every field
/// with a sample, and take its samples in turn.
/// </summary>
/// <param name="root">The document that references are resolved in.</param>
internal sealed class SampleJson(JsonNode root, int variant, Samples.Document? document = null)
{
    public const int Variants = 4;

    /// <summary>Returns the distinct variants.</summary>
    public static List<string> Of(JsonNode schema, JsonNode? root = null, string parent = "") =>
        [
            .. Enumerable
                .Range(0, Variants)
                .Select(variant =>
                    new SampleJson(root ?? schema, variant).Fill(schema, "", parent)?.ToJsonString()
                    ?? "{}"
                )
                .Distinct(),
        ];

    public JsonNode? Fill(JsonNode schema, string parent, string name)
    {
        schema = Resolve(schema);
        if (Sample(schema, parent, name) is { } sample)
            return sample;
        if (schema is not JsonObject)
            return null;
        if (schema["enum"] is JsonArray values)
            return values[variant % values.Count]?.DeepClone();

        return TypeOf(schema) switch
        {
            "array" => schema["items"] is { } items ? new JsonArray(Fill(items, parent, name)) : [],
            "string" => "$new-id$",
            "integer" or "number" => 1,
            "boolean" => false,
            _ => FillObject(schema, name),
        };
    }

    private static string? TypeOf(JsonNode schema) =>
        (schema as JsonObject)?["type"] switch
        {
            JsonArray types => types
                .Select(type => $"{type}")
                .Where(type => type != "null")
                .OrderBy(type => type == "string")
                .First(),
            var type => type?.ToString(),
        };

    private static bool Fits(JsonNode value, string? type) =>
        (type, value.GetValueKind())
            is
                (null, _)
                or
                ("object", JsonValueKind.Object)
                or
                ("array", JsonValueKind.Array)
                or
                ("string", JsonValueKind.String)
                or
                ("integer" or "number", JsonValueKind.Number)
                or
                ("boolean", JsonValueKind.True or JsonValueKind.False);

    private JsonObject FillObject(JsonNode schema, string name)
    {
        var required = (schema["required"]?.AsArray() ?? []).Select(field => $"{field}").ToList();
        var filled = new JsonObject();
        foreach (var (field, fieldSchema) in schema["properties"]?.AsObject() ?? [])
        {
            if (
                required.Contains(field)
                || (variant > 0 && Sample(Resolve(fieldSchema!), name, field) is not null)
            )
                filled[field] = Fill(fieldSchema!, name, field);
        }
        return filled;
    }

    private JsonNode? Sample(JsonNode schema, string parent, string name)
    {
        if (document is not null && name is "document" or "yaml" && TypeOf(schema) is "string")
            return document.Text;
        if (document?.TaskKind is not null && name is "kind")
            return document.TaskKind;

        var samples = Samples
            .Values(parent, name)
            .Where(value => Fits(value, TypeOf(schema)))
            .ToList();
        return samples.Count == 0
            ? null
            : samples[Math.Max(variant - 1, 0) % samples.Count].DeepClone();
    }

    private JsonNode Resolve(JsonNode schema)
    {
        if (schema is not JsonObject)
            return schema;
        if (schema["$ref"] is { } reference)
            return Resolve(
                $"{reference}".Split('/').Skip(1).Aggregate(root, (node, step) => node[step]!)
            );
        return (schema["oneOf"] ?? schema["anyOf"]) is JsonArray choices
            ? Resolve(choices.First(choice => $"{choice!["type"]}" != "null")!)
            : schema;
    }
}
