using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Families;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Families;

namespace OrleansMl.Engines.Torch;

/// <summary>Holds the estimator of each model family.</summary>
internal static class EstimatorRegistry
{
    private static readonly Dictionary<ModelFamily, IEstimator> ByFamily = new()
    {
        [ModelFamily.Trees] = new TreeEstimator(),
        [ModelFamily.Linear] = new LinearEstimator(),
        [ModelFamily.Kernel] = new KernelEstimator(),
        [ModelFamily.Network] = new NetworkEstimator(),
    };

    /// <param name="plan">The plan of a single model, or of one member of an ensemble.</param>
    public static IEstimator Of(TrainingPlan plan) => ByFamily[plan.Family];
}
