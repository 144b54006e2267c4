namespace OrleansMl.Contracts.Datasets;

/// <summary>A topic whose events a dataset gets, and how far it has them.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetEvents")]
public sealed record DatasetEvents
{
    /// <summary>The topic.</summary>
    [Id(0)]
    public required string Topic { get; init; }

    /// <summary>The first position of each partition that it doesn't have, with commas.</summary>
    [Id(1)]
    public required string Next { get; init; }

    /// <summary>Values of all events so far that did not fit their column and were stored as missing; null: none were counted.</summary>
    [Id(2)]
    public IReadOnlyList<UnreadableValues>? Unreadable { get; init; }
}
