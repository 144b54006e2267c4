namespace OrleansMl.Core.Tracking;

/// <summary>A tracked run with everything but its metric history. Metrics, parameters and tags are ordered by key.</summary>
/// <param name="Info">The attributes.</param>
/// <param name="Metrics">The latest point of each metric: the one with the highest step, then timestamp, then value.</param>
/// <param name="Params">The parameters.</param>
/// <param name="Tags">The tags.</param>
/// <param name="Datasets">The datasets that the run used.</param>
/// <param name="Models">The logged models that the run used or produced.</param>
public sealed record TrackedRun(
    TrackedRunInfo Info,
    IReadOnlyList<TrackedMetric> Metrics,
    IReadOnlyList<KeyValuePair<string, string>> Params,
    IReadOnlyList<KeyValuePair<string, string>> Tags,
    IReadOnlyList<DatasetInput> Datasets,
    IReadOnlyList<RunModelLink> Models
);
