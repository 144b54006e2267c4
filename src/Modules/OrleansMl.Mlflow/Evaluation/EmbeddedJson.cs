using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Mlflow.Protocol;

namespace OrleansMl.Mlflow.Evaluation;

/// <summary>Parses the JSON that a request carries inside a string field.</summary>
internal static class EmbeddedJson
{
    private static readonly JsonDocumentOptions Strict = new()
    {
        AllowDuplicateProperties = false,
        MaxDepth = 48,
    };

    /// <exception cref="InvalidInputException">The field is missing, or holds something else.</exception>
    public static T Json<T>(this MlflowFields fields, string name)
        where T : JsonNode
    {
        var expected =
            $"'{name}' must be a string that holds a JSON {(typeof(T) == typeof(JsonArray) ? "array" : "object")}";
        try
        {
            var node =
                JsonNode.Parse(fields.Text(name), documentOptions: Strict) as T
                ?? throw new InvalidInputException($"{expected}.");

            // Strings are decoded lazily, so half of a surrogate pair would otherwise fail later.
            _ = node.ToJsonString();
            return node;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw new InvalidInputException(
                $"{expected}: {e.Message} If a value is missing, send None, because NaN is not valid JSON.",
                e
            );
        }
    }
}
