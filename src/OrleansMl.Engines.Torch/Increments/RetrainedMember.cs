using OrleansMl.Core.Training.Configuration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Engines.Torch.Increments.Rows;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>
/// A model that is fitted in the ordinary way: any model of a full retraining, and in an update a network, which is fine-tuned, or a kernel
/// model, which is fitted again on the update's rows.
/// </summary>
internal sealed class RetrainedMember(
    TrainingPlan plan,
    SplitTable table,
    RefitRows rows,
    ModelFitter trainer
) : IRefittedMember
{
    private readonly FoldLengths _lengths = new(1);
    private (TrainingPlan Plan, int Rows)? _sized;

    private bool IsFineTuned => plan.Update is not null && plan.Family.Traits.TakesGradientSteps;

    public IFittedModel? OpenStart() =>
        IsFineTuned && EstimatorRegistry.Of(plan) is TorchEstimator estimator
            ? estimator.OpenStart(trainer, plan, table.Take(rows.With(RowRoles.New)))
            : null;

    public MemberFit Fit(bool isServed)
    {
        var validation = table.Take(isServed ? [] : rows.With(RowRoles.Validation));
        var own = IsFineTuned ? plan : plan with { Continuation = null };
        if (own.StopsEarly() && validation.Rows == 0)
            own =
                _lengths.Lengths.Count > 0
                    ? _lengths.ApplyTo(own, member: 0)
                    : own.WithoutEarlyStopping();

        var training = TrainingRows(isServed);
        var model = trainer.Fit(Size(own, training), training, validation);
        _lengths.Add(model.Length, model is FittedTrees trees ? trees.Rounds : []);
        return new(model);
    }

    /// <summary>Default trees choose their size for the judged fit, and the served one keeps their shape.</summary>
    private TrainingPlan Size(TrainingPlan own, SplitTable training)
    {
        if (own.TreeShapes.Count == 0)
            return own;

        _sized ??= (TreeSizing.Choose(own, training, trainer), training.Rows);
        var (chosen, judgedRows) = _sized.Value;
        return chosen.RoundsByOutput is { } rounds
            ? TreeSizing.WithRounds(chosen, rounds, (double)training.Rows / judgedRows)
            : chosen;
    }

    private SplitTable TrainingRows(bool isServed)
    {
        var learned = rows.Learned(isServed, RowRoles.Sample);
        var weights = learned.Select(row => (double)table.Targets[0].WeightOf(row));
        if (IsFineTuned)
            return table.Take(
                Repeat(
                    learned,
                    [.. weights.Zip(rows.BalancingWeights(learned), (own, other) => own * other)]
                )
            );
        if (table.Targets[0].Weights is not null && plan.Family.Traits.TakesGradientSteps)
            return table.Take(Repeat(learned, [.. weights]));

        var taken = learned.Length == table.Rows ? table : table.Take(learned);
        return plan.HalfLife is { } halfLife
            ? taken.Weight(
                Array.ConvertAll(rows.AgesOf(learned), age => Math.Pow(0.5, age / halfLife))
            )
            : taken;
    }

    /// <summary>Repeats rows in proportion to their weights, which gradient descent does not support. No new row is left out.</summary>
    private int[] Repeat(int[] learned, double[] weights)
    {
        List<int> repeated = [];
        Dictionary<double, double> owed = [];
        foreach (var (row, weight) in learned.Zip(weights))
        {
            var due = owed.GetValueOrDefault(weight) + weight;
            var times = Math.Max(
                rows.Roles[row].HasFlag(RowRoles.New) ? 1 : 0,
                (int)Math.Round(due)
            );
            repeated.AddRange(Enumerable.Repeat(row, times));
            owed[weight] = due - times;
        }
        return [.. repeated];
    }
}
