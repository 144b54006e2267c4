using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>Where joined rows are counted, and how they are scored.</summary>
/// <param name="Window">The window that receives them.</param>
/// <param name="Evaluators">The evaluator of each version among the rows.</param>
public sealed record JoinContext(
    string Model,
    QualityPeriod Window,
    IReadOnlyDictionary<int, TaskEvaluator> Evaluators
)
{
    /// <summary>Whether the outcomes are to become training rows, which needs their predictions' inputs.</summary>
    public bool ExpectsInputs { get; init; }

    /// <summary>Returns the label that a version predicts. A key has separate cases for each label.</summary>
    public Func<int, string?> LabelOf { get; init; } = static _ => null;
}
