using OrleansMl.Core.Training.Configuration;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>
/// Chooses the boosting rounds whose losses are recorded. Each point costs a pass over the rows, so only a small table gets one in
/// every round. Early rounds, in which the loss changes most, get more points than late ones.
/// </summary>
internal sealed class CurveSchedule(TrainingPlan plan, SplitTable rows)
{
    private const long FewScores = 10_000;
    private const long FewValues = 500_000;
    private static readonly int DefaultInterval = new TrainerConfig().LogEverySteps;

    private readonly bool _isSmall =
        (long)rows.Rows
            * plan.Model.Heads.Max(head => head.Classes.Count > 2 ? head.Classes.Count : 1)
            <= FewScores
        && (long)rows.Rows * ((FeatureColumn.Dense)rows.Features[0]).Values.Width <= FewValues;

    /// <summary>Returns whether to record a round, counted from 1.</summary>
    public bool Includes(int round)
    {
        if (plan.Trainer.LogEverySteps != DefaultInterval)
            return round % plan.Trainer.LogEverySteps == 0;

        return round switch
        {
            1 or 2 or 5 => true,
            <= 100 => _isSmall || round % 10 == 0,
            <= 500 when _isSmall => round % 5 == 0,
            _ => round % DefaultInterval == 0,
        };
    }
}
