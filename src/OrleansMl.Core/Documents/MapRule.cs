using System.Text.Json.Nodes;

namespace OrleansMl.Core.Documents;

/// <summary>Accepts a mapping with user-defined keys.</summary>
internal sealed class MapRule(string keys, ValueRule value, int maxEntries) : ValueRule
{
    private const int MaxKeyLength = 1000;

    public override string Expected =>
        $"a mapping of {keys} to {value.Expected}, 1 to {maxEntries:#,0} entries";

    public override string Summary =>
        value is MappingRule ? $"a mapping of {keys} to mappings, see below" : Expected;

    public override (string Suffix, MappingRule Rule)? Below =>
        value is MappingRule mapping ? (".NAME", mapping) : null;

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading)
    {
        if (
            node is not MappingNode { Entries.Count: > 0 } mapping
            || mapping.Entries.Count > maxEntries
        )
            return Mismatch(node, path, reading);
        var values = new Dictionary<string, object>();
        foreach (var (key, entry) in mapping.Entries)
        {
            var entryPath = $"{path}.{key.Text}";
            reading.RecordPosition(entryPath, key);
            if (key.Text.Length is 0 or > MaxKeyLength)
            {
                reading.Report(
                    key,
                    path,
                    $"a key must have 1 to {MaxKeyLength:#,0} characters, got {key.Text.Length}."
                );
            }
            else if (value.Read(entry, entryPath, reading) is { } read)
            {
                values[key.Text] = read;
            }
        }
        return values.Count == mapping.Entries.Count ? values : null;
    }

    public override JsonObject ToJsonSchema() =>
        new()
        {
            ["type"] = "object",
            ["additionalProperties"] = value.ToJsonSchema(),
            ["minProperties"] = 1,
            ["maxProperties"] = maxEntries,
        };
}
