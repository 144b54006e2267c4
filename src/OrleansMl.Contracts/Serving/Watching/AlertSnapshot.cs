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

    /// <summary>One of the <see cref="AlertKinds"/> for a diagnosis; null for the alert of a rule, which has only a measure and a threshold.</summary>
    [Id(12)]
    public string? Kind { get; init; }

    /// <summary>A stable code for the diagnosed cause, such as <c>placeholder</c> or <c>inverted_labels</c>. The monitoring reference lists them.</summary>
    [Id(13)]
    public string? Cause { get; init; }

    /// <summary>The diagnosis in words. For the alert of a rule, it is a caveat about the measurement, or null.</summary>
    [Id(14)]
    public string? Message { get; init; }

    /// <summary>One of the <see cref="AlertSeverities"/>; null for the alert of a rule.</summary>
    [Id(15)]
    public string? Severity { get; init; }

    /// <summary>All inputs that the incident affects. <see cref="Feature"/> is the first.</summary>
    [Id(16)]
    public IReadOnlyList<string>? Inputs { get; init; }

    /// <summary>The feature view that supplies all of the <see cref="Inputs"/>, or null.</summary>
    [Id(17)]
    public string? FeatureView { get; init; }

    /// <summary>The start of the first affected window.</summary>
    [Id(18)]
    public DateTimeOffset? Since { get; init; }

    /// <summary>The end of the last affected window so far.</summary>
    [Id(19)]
    public DateTimeOffset? Until { get; init; }

    /// <summary>The fraction of the rows that are affected, 0 to 1. For quality and labels, these are the rows that have an outcome.</summary>
    [Id(20)]
    public double? Fraction { get; init; }

    /// <summary>The relative increase of the model's loss, such as 0.16 for 16%; null if it is unknown.</summary>
    [Id(21)]
    public double? Effect { get; init; }

    /// <summary>Whether the effect was measured on outcomes, or else estimated without them; null if there is neither.</summary>
    [Id(22)]
    public bool? IsEffectMeasured { get; init; }
}
