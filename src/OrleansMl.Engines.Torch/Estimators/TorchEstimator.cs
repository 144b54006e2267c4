using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.Engines.Torch.WarmStart;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>An estimator whose model is a LibTorch network. A fit is its training loop, run without checkpoints.</summary>
internal abstract class TorchEstimator : IHoldOutEstimator
{
    public IFittedModel Fit(
        ModelFitter fitter,
        TrainingPlan plan,
        SplitTable rows,
        SplitTable validation,
        TableCache? fold
    )
    {
        var training = CreateFit(fitter, plan, rows, validation);
        training.Run();
        return new FittedNetwork(training, training.BestEpoch);
    }

    public virtual long GetFixedBytes(ModelPlan model) => 0;

    /// <summary>Returns a warm start's network before any training. It never predicts a new class.</summary>
    public IFittedModel OpenStart(ModelFitter fitter, TrainingPlan plan, SplitTable rows)
    {
        var training = CreateFit(fitter, plan.WithoutEarlyStopping(), rows, rows.Take([]));
        var parameters = training.Network.Parameters;
        parameters.Set(
            StartWeights.SuppressNewClasses(plan.Model, plan.Continuation!, parameters.ToArrays())
        );
        return new FittedNetwork(training, epochs: 0);
    }

    public ITrainingAttempt CreateAttempt(
        ModelFitter fitter,
        TrainingPlan plan,
        TrainingTables tables,
        ITrainingRounds? rounds
    ) => CreateTraining(fitter, plan, tables, rounds);

    protected abstract TrainingAttempt CreateTraining(
        ModelFitter fitter,
        TrainingPlan plan,
        TrainingTables tables,
        ITrainingRounds? rounds
    );

    private TrainingAttempt CreateFit(
        ModelFitter fitter,
        TrainingPlan plan,
        SplitTable rows,
        SplitTable validation
    )
    {
        var none = validation.Take([]);
        var tables = new TrainingTables(
            rows,
            plan.StopsEarly() ? validation : none,
            none,
            [],
            none
        );
        var alone = plan with { Checkpoints = new CheckpointConfig { EverySteps = long.MaxValue } };
        return CreateTraining(fitter.WithoutCheckpoint(), alone, tables, rounds: null);
    }
}
