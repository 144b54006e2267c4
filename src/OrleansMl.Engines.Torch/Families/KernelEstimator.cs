using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Solvers.KernelRidge;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Families;

/// <summary>Fits kernel ridge regression with LibTorch's linear algebra.</summary>
internal sealed class KernelEstimator : TorchEstimator
{
    /// <summary>A fit holds up to five square matrices of doubles.</summary>
    public override long GetFixedBytes(ModelPlan model)
    {
        var centers = ((KernelLayer)model.Combiner[0]).Centers;
        return 5L * sizeof(double) * centers * centers;
    }

    protected override TrainingAttempt CreateTraining(
        ModelFitter fitter,
        TrainingPlan plan,
        TrainingTables tables,
        ITrainingRounds? rounds
    ) => new KernelTrainer(fitter.Job, plan, tables, fitter.Observer, fitter.Time, fitter.Batcher);
}
