using OrleansMl.Core.Training.Configuration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>An estimator that updates a model with a method of its own. The models of others are fitted by <see cref="RetrainedMember"/>.</summary>
internal interface IIncrementalEstimator : IEstimator
{
    /// <summary>The periods of old rows that the update's correction learns from.</summary>
    double RecentPeriods { get; }

    /// <summary>Prepares the update of one model.</summary>
    /// <param name="table">The update's rows, encoded for the model and weighted.</param>
    IRefittedMember OpenUpdate(TrainingPlan plan, SplitTable table, UpdateContext context);
}
