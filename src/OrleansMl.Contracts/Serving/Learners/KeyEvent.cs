namespace OrleansMl.Contracts.Serving.Learners;

/// <summary>An event of a key, with the prediction that was made before it was learned.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.KeyEvent")]
public sealed record KeyEvent
{
    /// <summary>The event's time.</summary>
    [Id(0)]
    public required DateTimeOffset Time { get; init; }

    /// <summary>The actual value; 1 or 0 for the positive or negative class.</summary>
    [Id(1)]
    public required double Actual { get; init; }

    /// <summary>The key's prediction or expected value.</summary>
    [Id(2)]
    public required double Predicted { get; init; }

    /// <summary>The shared model's prediction; null for a detector.</summary>
    [Id(3)]
    public double? Shared { get; init; }

    /// <summary>A detector's evaluation; null for a model.</summary>
    [Id(4)]
    public AnomalyScore? Anomaly { get; init; }

    /// <summary>The event's position in its partition.</summary>
    [Id(5)]
    public long Position { get; init; }
}
