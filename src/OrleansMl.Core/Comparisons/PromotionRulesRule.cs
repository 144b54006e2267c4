using System.Text.Json.Nodes;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;

namespace OrleansMl.Core.Comparisons;

/// <summary>Reads a list of promotion rules, so that a flow with a wrong rule is rejected when it is saved.</summary>
internal sealed class PromotionRulesRule : ValueRule
{
    private readonly ListRule _list = new(
        new TextRule(
            "a rule of 1 to 1000 characters such as 'warnings.target_leakage == 0'",
            1_000
        ),
        1,
        20
    );

    public override string Expected => _list.Expected;

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading)
    {
        if (_list.Read(node, path, reading) is not List<object> rules)
            return null;

        for (var i = 0; i < rules.Count; i++)
        {
            if (PromotionRule.TryParse((string)rules[i], out _, out var error))
                continue;
            reading.Report(((SequenceNode)node).Items[i], $"{path}[{i}]", $"'{rules[i]}', {error}");
            return null;
        }
        return rules;
    }

    public override JsonObject ToJsonSchema() => _list.ToJsonSchema();
}
