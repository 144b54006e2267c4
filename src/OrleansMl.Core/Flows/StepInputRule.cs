using System.Text.Json.Nodes;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Flows;

/// <summary>Accepts any value, which may contain placeholders.</summary>
internal sealed class StepInputRule(string expected) : ValueRule
{
    public override string Expected => expected;

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading) =>
        new StepInput(node);

    public override JsonObject ToJsonSchema() => [];
}
