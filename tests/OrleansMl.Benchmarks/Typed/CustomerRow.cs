namespace OrleansMl.Benchmarks.Typed;

/// <summary>A row with a key, a time and an entity for windows.</summary>
internal sealed class CustomerRow(MixedRow row) : TypedRow(row)
{
    public required Guid Case { get; init; }

    public required string Customer { get; init; }

    public required DateTime Time { get; init; }
}
