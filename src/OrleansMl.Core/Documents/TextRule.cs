using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace OrleansMl.Core.Documents;

/// <summary>Accepts a string with a maximum length and an optional pattern.</summary>
internal sealed class TextRule(string expected, int maxLength, string? pattern = null) : ValueRule
{
    // The patterns are anchored and have no nested repetition, but NonBacktracking guarantees linear time regardless.
    private readonly Regex? _pattern = pattern is null
        ? null
        : new Regex(pattern, RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);

    public override string Expected => expected;

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading)
    {
        if (node is not ScalarNode scalar)
            return Mismatch(node, path, reading);
        if (!scalar.IsText)
            return Mismatch(node, path, reading, scalar.IsNull ? "." : "; put it in quotes.");
        var fits =
            scalar.Text.Length is > 0
            && scalar.Text.Length <= maxLength
            && (_pattern?.IsMatch(scalar.Text) ?? true);
        return fits ? scalar.Text : Mismatch(node, path, reading);
    }

    public override JsonObject ToJsonSchema()
    {
        var schema = new JsonObject
        {
            ["type"] = "string",
            ["minLength"] = 1,
            ["maxLength"] = maxLength,
        };
        if (pattern is not null)
            schema["pattern"] = pattern;
        return schema;
    }
}
