using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Increments;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Families;

/// <summary>Fits linear models with the solvers, which are managed code.</summary>
internal sealed class LinearEstimator : IHoldOutEstimator, IIncrementalEstimator
{
    public double RecentPeriods => LinearUpdate.RecentPeriods;

    public IFittedModel Fit(
        ModelFitter fitter,
        TrainingPlan plan,
        SplitTable rows,
        SplitTable validation,
        TableCache? fold
    ) => LinearModel.Fit(plan, rows, fitter.Heartbeat);

    public TrainingPlan Tune(TrainingPlan plan, SplitTable rows, Action heartbeat)
    {
        var optimizer = PenaltyTuning.Choose(plan, rows, heartbeat);
        return plan with
        {
            Trainer = plan.Trainer with { Optimizer = optimizer },
            Notes = [.. plan.Notes, .. PenaltyTuning.Describe(optimizer)],
        };
    }

    public ITrainingAttempt CreateAttempt(
        ModelFitter fitter,
        TrainingPlan plan,
        TrainingTables tables,
        ITrainingRounds? rounds
    ) => new NewtonTrainer(fitter.Job, plan, tables, fitter.Observer, fitter.Time);

    public IRefittedMember OpenUpdate(TrainingPlan plan, SplitTable table, UpdateContext context)
    {
        var extreme = ExtremeInputs.Find(plan.Model, table, context.Rows);
        context.Notes.AddRange(extreme.Notes);
        return new LinearUpdate(plan, table, extreme.Rows, context.Carried, context.Heartbeat);
    }
}
