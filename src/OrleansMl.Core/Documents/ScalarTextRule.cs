using System.Text.Json.Nodes;

namespace OrleansMl.Core.Documents;

/// <summary>A string, number or boolean that is read as it is spelled, so that a class such as 0 or true needs no quotes.</summary>
internal sealed class ScalarTextRule(string expected) : ValueRule
{
    private const int MaxLength = 200;

    public override string Expected => $"{expected} of 1 to {MaxLength} characters";

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading) =>
        node is ScalarNode { IsNull: false, Text.Length: > 0 and <= MaxLength } scalar
            ? scalar.Text
            : Mismatch(node, path, reading);

    public override JsonObject ToJsonSchema() =>
        new() { ["type"] = new JsonArray("string", "number", "boolean") };
}
