using System.Text.Json.Nodes;

namespace OrleansMl.Core.Documents;

/// <summary>Accepts a mapping with a scalar shorthand: <c>workers: 4</c> for <c>workers: { count: 4 }</c>.</summary>
/// <param name="type">The mapping type. The shorthand sets its first key.</param>
internal sealed class ShorthandMappingRule(Type type) : ValueRule
{
    private readonly MappingRule _mapping = Declarations.Of(type);

    private DocumentKey First => _mapping.Common[0];

    public override string Expected =>
        $"{First.Rule.Expected}, or a mapping with the key {First.Name}";

    public override string Summary => $"{First.Rule.Summary}, or a mapping, see below";

    public override (string Suffix, MappingRule Rule)? Below => ("", _mapping);

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading) =>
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
