using System.Text.Json.Nodes;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Code;

/// <summary>A memory limit. As in Docker, M, MB, Mi and MiB all mean 1,024 × 1,024 bytes.</summary>
internal sealed class ByteSizeRule : ValueRule
{
    public override string Expected => "a size such as 512MiB or 4GiB";

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading) =>
        node is ScalarNode scalar
        && ByteSize.Parse(scalar.Text, isAlwaysBinary: true) is > 0 and { } bytes
            ? bytes
            : Mismatch(node, path, reading);

    public override JsonObject ToJsonSchema() =>
        new() { ["type"] = "string", ["pattern"] = ByteSize.Pattern };
}
