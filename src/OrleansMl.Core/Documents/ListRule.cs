using System.Text.Json.Nodes;

namespace OrleansMl.Core.Documents;

/// <summary>Accepts a list whose items all satisfy one rule.</summary>
internal sealed class ListRule(ValueRule item, int minItems, int maxItems) : ValueRule
{
    public ValueRule Item => item;

    public override string Expected =>
        $"a list of {minItems} to {maxItems:#,0} values, each {item.Expected}";

    public override string Summary =>
        item is MappingRule ? "a list of mappings, see below" : Expected;

    public override (string Suffix, MappingRule Rule)? Below =>
        item is MappingRule mapping ? ("[]", mapping) : null;

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading)
    {
        if (node is not SequenceNode sequence)
            return Mismatch(node, path, reading, "; write it as [...].");
        if (sequence.Items.Count < minItems || sequence.Items.Count > maxItems)
            return Mismatch(node, path, reading);
        var values = new List<object>(sequence.Items.Count);
        for (var i = 0; i < sequence.Items.Count; i++)
        {
            var itemPath = $"{path}[{i}]";
            reading.RecordPosition(itemPath, sequence.Items[i]);
            if (item.Read(sequence.Items[i], itemPath, reading) is { } value)
                values.Add(value);
        }
        return values.Count == sequence.Items.Count ? values : null;
    }

    public override JsonObject ToJsonSchema() =>
        new()
        {
            ["type"] = "array",
            ["items"] = item.ToJsonSchema(),
            ["minItems"] = minItems,
            ["maxItems"] = maxItems,
        };
}
