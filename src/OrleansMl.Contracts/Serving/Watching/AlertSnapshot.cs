namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>An alert that was raised.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AlertSnapshot")]
public sealed record AlertSnapshot
{
    /// <summary>The alert's ID, unique within the model.</summary>
    [Id(0)]
    public required string Id { get; init; }

    /// <summary>The model.</summary>
    [Id(1)]
    public required string Model { get; init; }

    /// <summary>The version.</summary>
    [Id(2)]
    public required int Version { get; init; }

    /// <summary>The rule's name.</summary>
    [Id(3)]
    public required string Rule { get; init; }

    /// <summary>The metric.</summary>
    [Id(4)]
    public required WatchMeasure Measure { get; init; }

    /// <summary>The model input or output that the alert concerns, or null if the alert concerns the whole model.</summary>
    [Id(5)]
    public string? Feature { get; init; }

    /// <summary>
    /// The latest measurement of the alert's metric. Once the metric has recovered, this is the value that cleared the alert.
    /// </summary>
    [Id(6)]
    public required double Value { get; init; }

    /// <summary>The threshold that was breached.</summary>
    [Id(7)]
    public required double Bound { get; init; }

    /// <summary>When the alert was raised.</summary>
    [Id(8)]
    public required DateTimeOffset RaisedAt { get; init; }

    /// <summary>When the alert was cleared, or null if the alert is still active.</summary>
    [Id(9)]
    public DateTimeOffset? ClearedAt { get; init; }

    /// <summary>
    /// The reason why the alert was cleared. Null if the metric simply recovered, or if the alert is still active.
    /// </summary>
    [Id(10)]
    public string? Reason { get; init; }

    /// <summary>The rule's <see cref="AlertRule.Metric"/>. If it is set, it applies in place of <see cref="Measure"/>.</summary>
    [Id(11)]
    public string? Metric { get; init; }
}
