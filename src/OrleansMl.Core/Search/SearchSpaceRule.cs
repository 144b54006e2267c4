using System.Text.Json.Nodes;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Search;

/// <summary>A training configuration in which any value may be a range or a list of choices.</summary>
internal sealed class SearchSpaceRule : ValueRule
{
    public override string Expected =>
        "a training configuration, in which a value may be { from: 4, to: 64, scale: log } or { choices: [...] }";

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading) =>
        node is MappingNode mapping
            ? SearchSpace.Read(mapping, path, reading)
            : Mismatch(node, path, reading);

    public override JsonObject ToJsonSchema() => new() { ["type"] = "object" };
}
