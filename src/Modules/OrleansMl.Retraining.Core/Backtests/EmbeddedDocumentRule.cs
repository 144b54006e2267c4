using System.Text.Json.Nodes;
using OrleansMl.Core.Documents;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>Accepts another document, as a mapping or as its text, and returns its text. Errors in a text keep their line numbers.</summary>
internal sealed class EmbeddedDocumentRule : ValueRule
{
    public override string Expected => "a mapping, or a string with its YAML";

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading) =>
        node switch
        {
            MappingNode mapping => DocumentWriter.Write(mapping),
            ScalarNode { IsText: true } yaml => yaml.Text,
            _ => Mismatch(node, path, reading),
        };

    public override JsonObject ToJsonSchema() =>
        new() { ["type"] = new JsonArray("object", "string") };
}
