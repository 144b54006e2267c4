namespace OrleansMl.Core.Documents;

internal sealed record SequenceNode(int Line, int Column, IReadOnlyList<DocumentNode> Items)
    : DocumentNode(Line, Column)
{
    public override long Size { get; } = 1 + Items.Sum(i => i.Size);

    public override int Depth { get; } = 1 + Items.Select(i => i.Depth).DefaultIfEmpty().Max();

    public override string Kind =>
        $"a list of {Items.Count} {(Items.Count == 1 ? "item" : "items")}";
}
