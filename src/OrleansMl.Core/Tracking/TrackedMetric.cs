namespace OrleansMl.Core.Tracking;

/// <summary>One point of a metric.</summary>
/// <param name="Key">The metric's name.</param>
/// <param name="Value">Any number, including NaN and the infinities.</param>
/// <param name="Timestamp">Milliseconds since the Unix epoch.</param>
/// <param name="Step">The training step.</param>
public sealed record TrackedMetric(string Key, double Value, long Timestamp, long Step)
{
    /// <summary>The logged model that was measured. Only <see cref="ITrackingStore.ListModelMetricsAsync"/> returns it.</summary>
    public string? ModelId { get; init; }

    /// <summary>The name of the dataset on which the value was measured.</summary>
    public string? DatasetName { get; init; }

    /// <summary>The digest of that dataset.</summary>
    public string? DatasetDigest { get; init; }

    /// <summary>The run that logged the point. Only <see cref="ITrackingStore.ListModelMetricsAsync"/> returns it.</summary>
    public string? RunId { get; init; }
}
