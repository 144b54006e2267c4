namespace OrleansMl.Contracts.Datasets;

/// <summary>The topic whose events a dataset ingests, and the position reached.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetEvents")]
public sealed record DatasetEvents
{
    /// <summary>The topic.</summary>
    [Id(0)]
    public required string Topic { get; init; }

    /// <summary>The next offset to read from each of the topic's partitions, as a comma-separated list.</summary>
    [Id(1)]
    public required string Next { get; init; }

    /// <summary>Counts of the event values that could not be converted to their column's type and were stored as missing. The counts cover all events so far, and are null if nothing was counted.</summary>
    [Id(2)]
    public IReadOnlyList<UnreadableValues>? Unreadable { get; init; }
}
