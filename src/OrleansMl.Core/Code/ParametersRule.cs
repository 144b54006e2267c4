using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Code;

/// <summary>A mapping of names to any JSON values. Numbers keep their digits, so <c>1.0</c> stays a float and a long integer stays exact.</summary>
internal sealed class ParametersRule : ValueRule
{
    public override string Expected => "a mapping of names to values";

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading) =>
        node is MappingNode ? ToJson(node, path, reading) : Mismatch(node, path, reading);

    public override JsonObject ToJsonSchema() => new() { ["type"] = "object" };

    private static JsonNode? ToJson(DocumentNode node, string path, DocumentParseContext reading)
    {
        switch (node)
        {
            case MappingNode mapping:
                return new JsonObject(
                    mapping.Entries.Select(entry =>
                        KeyValuePair.Create(
                            entry.Key.Text,
                            ToJson(entry.Value, $"{path}.{entry.Key.Text}", reading)
                        )
                    )
                );
            case SequenceNode list:
                return new JsonArray([.. list.Items.Select(item => ToJson(item, path, reading))]);
            case ScalarNode { Boolean: { } flag }:
                return flag;
            case ScalarNode { Number: { } number } scalar when double.IsFinite(number):
                return ToNumber(scalar.Text, number);
            case ScalarNode { Number: not null }:
                reading.Report(
                    node,
                    path,
                    $"expected a finite number, got {node.Kind}; to pass the value as a string, put it in quotes."
                );
                return null;
            case ScalarNode { IsNull: false } scalar:
                return scalar.Text;
            default:
                return null;
        }
    }

    private static JsonNode? ToNumber(string text, double number)
    {
        try
        {
            return JsonNode.Parse(text);
        }
        catch (JsonException)
        {
            // YAML also allows +1, .5, 5. and 007.
            return long.TryParse(text, CultureInfo.InvariantCulture, out var integer)
                ? integer
                : JsonNode.Parse(
                    number.ToString("0.0################e0", CultureInfo.InvariantCulture)
                );
        }
    }
}
