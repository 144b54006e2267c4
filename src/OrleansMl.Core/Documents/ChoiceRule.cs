using System.Text.Json.Nodes;

namespace OrleansMl.Core.Documents;

/// <summary>Accepts one of a fixed set of strings.</summary>
internal sealed class ChoiceRule(params string[] choices) : ValueRule
{
    public IReadOnlyList<string> Choices => choices;

    public override string Expected => "one of " + string.Join(", ", choices);

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading)
    {
        if (node is not ScalarNode scalar)
            return Mismatch(node, path, reading);
        if (choices.Contains(scalar.Text) && !scalar.IsNull)
            return scalar.Text;
        return Mismatch(
            node,
            path,
            reading,
            NearestName.Find(scalar.Text, choices) is { } nearest
                ? $"; did you mean '{nearest}'?"
                : "."
        );
    }

    public override JsonObject ToJsonSchema() =>
        new()
        {
            ["type"] = "string",
            ["enum"] = new JsonArray([.. choices.Select(c => (JsonNode)c)]),
        };
}
