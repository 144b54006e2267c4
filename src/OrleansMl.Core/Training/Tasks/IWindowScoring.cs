using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Training.Tasks;

/// <summary>Interprets the stored scores of a task that is evaluated on windows of time, and not on the rows of a split.</summary>
public interface IWindowScoring
{
    /// <summary>Returns whether a rule may compare two versions only after they are scored again on the same windows.</summary>
    bool NeedsRescoring(IReadOnlyList<Evaluation> candidate, IReadOnlyList<Evaluation> champion);

    /// <summary>Returns whether a version was trained on all rows, so that its backtest takes the place of a test split.</summary>
    bool HasOnlyBacktest(IReadOnlyList<Evaluation> evaluations);
}
