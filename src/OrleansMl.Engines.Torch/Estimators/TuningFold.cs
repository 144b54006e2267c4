using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>A fold on which a linear model's penalties are compared. Each fit begins at the solution of the previous one.</summary>
internal sealed class TuningFold(ModelPlan model, SplitTable training, SplitTable heldOut)
{
    private readonly List<double[]> _arrays = LinearModel.Zeros(model);

    public SplitTable Training => training;

    public SplitTable HeldOut => heldOut;

    /// <summary>Returns as many of a table's folds as it takes to hold out enough rows.</summary>
    public static List<TuningFold> Of(ModelPlan model, SplitTable table, int folds, int enoughRows)
    {
        var foldOf = InnerFolds.Of(table, model, folds);
        var count = (int)Math.Min(folds, Math.Ceiling((double)enoughRows * folds / table.Rows));
        return
        [
            .. Enumerable
                .Range(0, count)
                .Select(fold => new TuningFold(
                    model,
                    Take(other => other != fold),
                    Take(other => other == fold)
                )),
        ];

        SplitTable Take(Func<int, bool> includes) =>
            table.Take([.. Enumerable.Range(0, table.Rows).Where(row => includes(foldOf[row]))]);
    }

    public LinearModel Fit(OptimizerConfig optimizer, Action heartbeat) =>
        LinearModel.Fit(model, training, optimizer, _arrays, isRough: true, heartbeat);

    /// <summary>Returns a model's loss on the held-out rows.</summary>
    public double Score(LinearModel fitted) =>
        fitted
            .Predict(heldOut, 0, heldOut.Rows)
            .Select(
                (prediction, i) =>
                    model.Heads[i].Weight
                    * PredictionScorer.Loss(model.Heads[i], prediction, heldOut.Targets[i], 0)
            )
            .Sum();
}
