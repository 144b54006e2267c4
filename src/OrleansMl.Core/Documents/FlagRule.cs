using System.Text.Json.Nodes;

namespace OrleansMl.Core.Documents;

/// <summary>Accepts a boolean.</summary>
internal sealed class FlagRule : ValueRule
{
    public override string Expected => "true or false";

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading) =>
        node is ScalarNode { Boolean: { } flag } ? flag : Mismatch(node, path, reading);

    public override JsonObject ToJsonSchema() => new() { ["type"] = "boolean" };
}
