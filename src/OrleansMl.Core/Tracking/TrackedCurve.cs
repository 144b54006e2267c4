namespace OrleansMl.Core.Tracking;

/// <summary>The history of one metric of one run, possibly thinned.</summary>
/// <param name="RunId">The run.</param>
/// <param name="Key">The metric's name.</param>
/// <param name="Points">At least one point, ordered by timestamp, step and value.</param>
/// <param name="Total">The number of points before thinning.</param>
public sealed record TrackedCurve(
    string RunId,
    string Key,
    IReadOnlyList<TrackedMetric> Points,
    long Total
);
