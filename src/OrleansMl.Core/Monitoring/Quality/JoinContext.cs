using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>Where joined rows are counted, and how they are scored.</summary>
/// <param name="Window">The window that receives them.</param>
/// <param name="Evaluators">The evaluator of each version among the rows.</param>
public sealed record JoinContext(
    string Model,
    QualityPeriod Window,
    IReadOnlyDictionary<int, TaskEvaluator> Evaluators
);
