namespace OrleansMl.Benchmarks.Typed;

/// <summary>A row with the key by which its outcome is reported.</summary>
internal sealed class KeyedRow(MixedRow row) : TypedRow(row)
{
    public Guid Case { get; } = Guid.NewGuid();
}
