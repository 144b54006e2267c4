using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Families;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>Fits the models of one <see cref="ModelFamily"/>. An estimator has no state, so any thread may call it.</summary>
internal interface IEstimator
{
    /// <summary>Fits a model to the end, without curves or checkpoints.</summary>
    /// <param name="fitter">The slot on which it runs.</param>
    /// <param name="validation">The rows for early stopping, if the plan uses it.</param>
    /// <param name="fold">Keeps what the next trial can reuse for the same rows; null keeps nothing.</param>
    IFittedModel Fit(
        ModelFitter fitter,
        TrainingPlan plan,
        SplitTable rows,
        SplitTable validation,
        TableCache? fold
    );

    /// <summary>Returns the memory that one fit needs however few its rows are.</summary>
    long GetFixedBytes(ModelPlan model) => 0;
}
