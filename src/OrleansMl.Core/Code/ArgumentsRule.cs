using System.Text.Json.Nodes;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Code;

/// <summary>A command line. Each value is passed as it is written, so numbers need no quotes.</summary>
internal sealed class ArgumentsRule : ValueRule
{
    private const int MaxArguments = 1_000;

    public override string Expected => $"a list of up to {MaxArguments:#,0} strings or numbers";

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading) =>
        node is SequenceNode { Items.Count: <= MaxArguments } list
        && list.Items.All(item => item is ScalarNode)
            ? list.Items.Select(item => ((ScalarNode)item).Text).ToList()
            : Mismatch(node, path, reading);

    public override JsonObject ToJsonSchema() =>
        new()
        {
            ["type"] = "array",
            ["maxItems"] = MaxArguments,
            ["items"] = new JsonObject { ["type"] = new JsonArray("string", "number", "boolean") },
        };
}
