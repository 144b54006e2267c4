using System.Text.Json.Nodes;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Code.Search;

/// <summary>A script or notebook task in which any parameter may be a range or a list of choices.</summary>
/// <param name="document">The type of the task's document.</param>
/// <param name="kind">The task's kind.</param>
internal sealed class CodeSpaceRule(Type document, string kind) : ValueRule
{
    public override string Expected =>
        $"a {kind} task, in which a parameter may be {{ from: 4, to: 64, scale: log }} or {{ choices: [...] }}";

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading) =>
        node is MappingNode mapping
            ? CodeSpace.Read(kind, mapping, Declarations.Of(document), path, reading)
            : Mismatch(node, path, reading);

    public override JsonObject ToJsonSchema() => Declarations.Of(document).ToJsonSchema();
}
