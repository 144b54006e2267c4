using System.Text.Json.Nodes;

namespace OrleansMl.Core.Documents;

/// <summary>A list of values that are read as they are spelled; see <see cref="ScalarTextRule"/>.</summary>
internal sealed class ScalarListRule(string expected, int min, int max) : ValueRule
{
    private readonly ListRule _list = new(new ScalarTextRule(expected), min, max);

    public override string Expected => _list.Expected;

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading) =>
        _list.Read(node, path, reading);

    public override JsonObject ToJsonSchema() => _list.ToJsonSchema();
}
