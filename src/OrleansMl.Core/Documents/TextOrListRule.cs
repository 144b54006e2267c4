using System.Text.Json.Nodes;

namespace OrleansMl.Core.Documents;

/// <summary>Accepts a list of strings, or one string for a list of one.</summary>
internal sealed class TextOrListRule(string expected, int maxLength, int maxItems) : ValueRule
{
    private readonly ListRule _list = new(new TextRule(expected, maxLength), 1, maxItems);

    public override string Expected => $"{_list.Item.Expected}, or a list of them";

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading)
    {
        if (node is SequenceNode)
            return _list.Read(node, path, reading);
        return _list.Item.Read(node, path, reading) is { } value
            ? new List<object> { value }
            : null;
    }

    public override JsonObject ToJsonSchema() =>
        new() { ["oneOf"] = new JsonArray(_list.Item.ToJsonSchema(), _list.ToJsonSchema()) };
}
