using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;

namespace OrleansMl.Core.Tracking.Evaluation;

/// <summary>The rules for the records of an evaluation dataset, which are JSON objects in MLflow's form. A record's inputs identify it.</summary>
public static class EvaluationRecords
{
    private const int MaxSchemaLength = 100_000;

    private static readonly string[] MergedFields = ["expectations", "tags"];
    private static readonly string[] SchemaFields = ["inputs", "outputs", "expectations"];
    private static readonly string[] SourceTypes =
    [
        "HUMAN",
        "CODE",
        "DOCUMENT",
        "TRACE",
        "UNSPECIFIED",
    ];

    /// <summary>Checks the shape of a record that a client sent.</summary>
    /// <exception cref="InvalidInputException">The record has another shape.</exception>
    public static JsonObject Check(JsonNode? node, int index)
    {
        if (node is not JsonObject record || record["inputs"] is not JsonObject)
            throw new InvalidInputException(
                $"records[{index}]: expected an object with the field 'inputs', which must also be an object."
            );

        foreach (var name in MergedFields)
        {
            if (record[name] is not (null or JsonObject))
                throw new InvalidInputException(
                    $"records[{index}].{name}: expected an object, got a value of type {TypeOf(record[name])}."
                );
        }

        // A client could not read back a dataset that has any other source.
        var isValidSource = record["source"] switch
        {
            null or JsonObject { Count: 0 } => true,
            JsonObject source => SourceTypes.Contains(
                source["source_type"]?.ToString(),
                StringComparer.OrdinalIgnoreCase
            ) && source["source_data"] is null or JsonObject,
            _ => false,
        };
        return isValidSource
            ? record
            : throw new InvalidInputException(
                $"records[{index}].source: expected an object whose field 'source_type' is one of {string.Join(", ", SourceTypes)}. The optional field 'source_data' must be an object."
            );
    }

    /// <summary>Returns the ID that a record has in a dataset. The order of the keys of its inputs has no effect.</summary>
    public static string IdOf(string datasetId, JsonObject record)
    {
        var identity = Encoding.UTF8.GetBytes(datasetId + Sorted(record["inputs"])!.ToJsonString());
        return $"dr-{Convert.ToHexStringLower(SHA256.HashData(identity))[..32]}";
    }

    /// <summary>Returns the user that a record's tags name, if any.</summary>
    public static string? UserOf(JsonObject record) =>
        record["tags"]?["mlflow.user"]?.ToString() is { Length: <= TrackingRules.MaxKeyLength } user
            ? user
            : null;

    /// <summary>Applies a sent record to the stored one, if any: outputs are replaced, expectations and tags are merged, and the source stays.</summary>
    public static JsonObject Merge(JsonObject? stored, JsonObject sent, string datasetId, long now)
    {
        stored ??= new JsonObject
        {
            ["dataset_record_id"] = IdOf(datasetId, sent),
            ["dataset_id"] = datasetId,
            ["inputs"] = sent["inputs"]!.DeepClone(),
            ["outputs"] = new JsonObject(),
            ["source"] = sent["source"]?.DeepClone(),
            ["created_time"] = now,
            ["created_by"] = UserOf(sent),
        };

        if (sent.TryGetPropertyValue("outputs", out var outputs))
            stored["outputs"] = outputs?.DeepClone();
        foreach (var name in MergedFields)
        {
            foreach (var (key, value) in sent[name] as JsonObject ?? [])
                (stored[name] ??= new JsonObject())[key] = value?.DeepClone();
        }

        stored["last_update_time"] = now;
        if (UserOf(sent) is { } user)
            stored["last_updated_by"] = user;
        return stored;
    }

    /// <summary>Adds the records' new fields to a schema. A field keeps the type of its first value.</summary>
    /// <exception cref="InvalidInputException">The schema would be too large.</exception>
    public static string ExtendSchema(string? json, IEnumerable<JsonObject> records)
    {
        var schema = JsonNode.Parse(
            json ?? """{"inputs":{},"outputs":{},"expectations":{},"version":"1.0"}"""
        )!;
        foreach (var record in records)
        {
            foreach (var name in SchemaFields)
            {
                if (record[name] is JsonObject fields && schema[name] is JsonObject types)
                {
                    foreach (var (key, value) in fields)
                        types.TryAdd(key, TypeOf(value));
                }
                else if (record[name] is { } value && schema[name] is JsonObject { Count: 0 })
                {
                    schema[name] = TypeOf(value);
                }
            }
        }

        var extended = schema.ToJsonString();
        return extended.Length <= MaxSchemaLength
            ? extended
            : throw new InvalidInputException(
                $"A dataset's schema (its field names and types) can have at most {MaxSchemaLength} characters, got {extended.Length}. Each distinct field name lengthens the schema, so use the same field names in all records."
            );
    }

    private static string TypeOf(JsonNode? value) =>
        value?.GetValueKind() switch
        {
            JsonValueKind.True or JsonValueKind.False => "boolean",
            JsonValueKind.Number when value.ToJsonString().AsSpan().ContainsAny(".eE") => "float",
            JsonValueKind.Number => "integer",
            JsonValueKind.String => "string",
            JsonValueKind.Array => "array",
            JsonValueKind.Object => "object",
            _ => "null",
        };

    private static JsonNode? Sorted(JsonNode? node) =>
        node switch
        {
            JsonObject fields => new JsonObject(
                fields
                    .OrderBy(pair => pair.Key, StringComparer.Ordinal)
                    .Select(pair => KeyValuePair.Create(pair.Key, Sorted(pair.Value)))
            ),
            JsonArray items => new JsonArray([.. items.Select(Sorted)]),
            _ => node?.DeepClone(),
        };
}
