using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>An estimator with its own training loop for a run on a hold-out split. Others leave such a run to <see cref="FittedTraining"/>.</summary>
internal interface IHoldOutEstimator : IEstimator
{
    /// <summary>Returns the plan with the hyperparameters that it leaves to the training rows.</summary>
    /// <param name="heartbeat">Called before each pass over the rows; may throw to stop.</param>
    TrainingPlan Tune(TrainingPlan plan, SplitTable rows, Action heartbeat) => plan;

    /// <summary>Creates the attempt, which reports curves and writes checkpoints.</summary>
    /// <param name="rounds">The link to the other slots in distributed training.</param>
    ITrainingAttempt CreateAttempt(
        ModelFitter fitter,
        TrainingPlan plan,
        TrainingTables tables,
        ITrainingRounds? rounds
    );
}
