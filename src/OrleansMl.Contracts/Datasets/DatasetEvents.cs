namespace OrleansMl.Contracts.Datasets;

/// <summary>The event topic that feeds a dataset, and how far that topic has been read.</summary>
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

    /// <summary>
    /// How many values could not be converted to their column's type. Such values are stored as missing. The counts cover all events read
    /// so far. The list is null if no such values were recorded.
    /// </summary>
    [Id(2)]
    public IReadOnlyList<UnreadableValues>? Unreadable { get; init; }

    /// <summary>When the topic was created, which distinguishes it from a later topic of the same name. Null if that was not recorded.</summary>
    [Id(3)]
    public DateTimeOffset? TopicCreatedAt { get; init; }
}
