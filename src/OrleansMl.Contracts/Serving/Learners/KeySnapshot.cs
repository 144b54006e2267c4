namespace OrleansMl.Contracts.Serving.Learners;

/// <summary>The state of one key.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.KeySnapshot")]
public sealed record KeySnapshot
{
    /// <summary>The key.</summary>
    [Id(0)]
    public required string Key { get; init; }

    /// <summary>The number of events that the key has learned from; 0 for an unknown key.</summary>
    [Id(1)]
    public long Events { get; init; }

    /// <summary>The shared version that the correction belongs to; null for a detector.</summary>
    [Id(2)]
    public int? Version { get; init; }

    /// <summary>How much the correction has reduced the squared error or log loss, summed over the key's events; null for a detector.</summary>
    [Id(3)]
    public double? Gain { get; init; }

    /// <summary>The number of anomalies; null for a model.</summary>
    [Id(4)]
    public long? Anomalies { get; init; }

    /// <summary>The most recent events, in the order in which they were learned; null in a list of keys.</summary>
    [Id(5)]
    public IReadOnlyList<KeyEvent>? Recent { get; init; }
}
