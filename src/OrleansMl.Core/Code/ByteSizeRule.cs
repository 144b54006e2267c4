using System.Text.Json.Nodes;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Code;

/// <summary>An amount of memory, as <see cref="ByteSize"/> reads it.</summary>
internal sealed class ByteSizeRule : ValueRule
{
    public override string Expected => "a size such as 512MiB or 4GiB";

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading) =>
        node is ScalarNode scalar && ByteSize.Parse(scalar.Text) is { } bytes
            ? bytes
            : Mismatch(node, path, reading);

    public override JsonObject ToJsonSchema() =>
        new() { ["type"] = "string", ["pattern"] = ByteSize.Pattern };
}
