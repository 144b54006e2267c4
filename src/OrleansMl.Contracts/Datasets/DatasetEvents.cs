namespace OrleansMl.Contracts.Datasets;

/// <summary>The topic whose events a dataset ingests, and the position reached.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetEvents")]
public sealed record DatasetEvents
{
    /// <summary>The topic.</summary>
    [Id(0)]
    public required string Topic { get; init; }

    /// <summary>The first position not yet ingested in each partition, separated by commas.</summary>
    [Id(1)]
    public required string Next { get; init; }

    /// <summary>Values of all events so far that did not fit their column and were stored as missing; null: none were counted.</summary>
    [Id(2)]
    public IReadOnlyList<UnreadableValues>? Unreadable { get; init; }
}
