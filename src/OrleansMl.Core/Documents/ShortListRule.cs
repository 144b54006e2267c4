using System.Text.Json.Nodes;

namespace OrleansMl.Core.Documents;

/// <summary>Accepts a list of mappings with a scalar shorthand: <c>[late_share]</c> for <c>[{ name: late_share }]</c>.</summary>
/// <param name="type">The mapping type. The shorthand sets its first key.</param>
internal sealed class ShortListRule(Type type, int min, int max) : ValueRule
{
    private readonly ListRule _list = new(new ShorthandMappingRule(type), min, max);

    public override string Expected => _list.Expected;

    public override string Summary => $"a list of {min} to {max:#,0} names or mappings, see below";

    public override (string Suffix, MappingRule Rule)? Below => ("[]", Declarations.Of(type));

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading) =>
        _list.Read(node, path, reading);

    public override JsonObject ToJsonSchema() => _list.ToJsonSchema();
}
