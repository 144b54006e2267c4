namespace OrleansMl.Core.Documents;

/// <summary>A mapping with unique scalar keys.</summary>
internal sealed record MappingNode(
    int Line,
    int Column,
    IReadOnlyList<KeyValuePair<ScalarNode, DocumentNode>> Entries
) : DocumentNode(Line, Column)
{
    public override long Size { get; } = 1 + Entries.Sum(e => 1 + e.Value.Size);

    public override int Depth { get; } =
        1 + Entries.Select(e => e.Value.Depth).DefaultIfEmpty().Max();

    public override string Kind => "a mapping";

    public DocumentNode? Find(string key) =>
        Entries.FirstOrDefault(e => e.Key.Text == key) is { Key: not null } entry
            ? entry.Value
            : null;
}
