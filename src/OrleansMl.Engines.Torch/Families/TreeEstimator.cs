using OrleansMl.Core.Training.Configuration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Increments;

namespace OrleansMl.Engines.Torch.Families;

/// <summary>Fits boosted trees with LightGBM.</summary>
internal sealed class TreeEstimator : IIncrementalEstimator
{
    public double RecentPeriods => TreeUpdate.RecentPeriods;

    public IFittedModel Fit(
        ModelFitter fitter,
        TrainingPlan plan,
        SplitTable rows,
        SplitTable validation,
        TableCache? fold
    ) => fitter.FitTrees(plan, rows, plan.StopsEarly() ? validation : null, fold);

    public IRefittedMember OpenUpdate(TrainingPlan plan, SplitTable table, UpdateContext context)
    {
        var means = new UpdatedMeans(plan, context.Carried, context.LoadOldRows);
        return new TreeUpdate(plan, table, context.Rows, context.Carried, context.Fitter, means);
    }
}
