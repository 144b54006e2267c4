using System.Text.Json.Nodes;

namespace OrleansMl.Core.Documents;

/// <summary>A mapping of which one key is enough, so that its value may stand alone: <c>workers: 4</c> for <c>workers: { count: 4 }</c>.</summary>
/// <param name="type">The mapping's type; its first key is that one.</param>
internal sealed class ShorthandMappingRule(Type type) : ValueRule
{
    private readonly MappingRule _mapping = Declarations.Of(type);

    private DocumentKey First => _mapping.Common[0];

    public override string Expected =>
        $"{First.Rule.Expected}, or a mapping with the key {First.Name}";

    public override string Summary => $"{First.Rule.Summary}, or a mapping, see below";

    public override (string Suffix, MappingRule Rule)? Below => ("", _mapping);

    public override object? Read(DocumentNode node, string path, DocumentReading reading) =>
        node switch
        {
            MappingNode => _mapping.Read(node, path, reading),
            ScalarNode { IsNull: false } => _mapping.Read(
                new MappingNode(
                    node.Line,
                    node.Column,
                    [new(new ScalarNode(node.Line, node.Column, First.Name, Quoted: false), node)]
                ),
                path,
                reading
            ),
            _ => Mismatch(node, path, reading),
        };

    public override JsonObject ToJsonSchema() =>
        new() { ["oneOf"] = new JsonArray(First.Rule.ToJsonSchema(), _mapping.ToJsonSchema()) };
}
