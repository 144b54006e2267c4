using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Feedback;

/// <summary>A version's quality on ground truth, by the metric that decides its experiment.</summary>
/// <param name="Outcomes">The number of rows with ground truth.</param>
/// <param name="Metric">Null while it is undefined, such as the ROC AUC of one class.</param>
/// <param name="Units">A sample of the independent units whose mean and standard error are the metric's; empty if that error is unknown.</param>
public sealed record ArmQuality(
    long Outcomes,
    LiveMetric? Metric,
    bool IsLowerBetter,
    SampleSummary Units
);
