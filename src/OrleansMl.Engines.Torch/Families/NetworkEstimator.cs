using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Solvers;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Families;

/// <summary>Fits configured networks and imported graphs by gradient descent.</summary>
internal sealed class NetworkEstimator : TorchEstimator
{
    protected override TrainingAttempt CreateTraining(
        ModelFitter fitter,
        TrainingPlan plan,
        TrainingTables tables,
        ITrainingRounds? rounds
    ) =>
        new Trainer(
            fitter.Job,
            plan,
            tables,
            fitter.Observer,
            fitter.Time,
            fitter.Batcher,
            rounds,
            fitter.Record,
            LinearProbe.Fit
        );
}
