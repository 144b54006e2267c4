using System.Text.Json.Nodes;

namespace OrleansMl.Core.Documents;

/// <summary>A span of time, as <see cref="DurationText"/> has it.</summary>
internal sealed class DurationRule : ValueRule
{
    public override string Expected => "a duration such as 90s, 15m, 12h or 7d";

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading) =>
        node is ScalarNode { Text: var text } && DurationText.SecondsOf(text) is { } seconds
            ? seconds
            : Mismatch(node, path, reading);

    public override JsonObject ToJsonSchema() =>
        new()
        {
            ["type"] = "string",
            ["pattern"] = $"^[1-9][0-9]{{0,{DurationText.MaxDigits - 1}}}[{DurationText.Units}]$",
        };
}
