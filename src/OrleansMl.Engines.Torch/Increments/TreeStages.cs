using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Estimators.Trees;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>Grows the trees that an update adds to the offsets of its rows. Each result has the trees of every output.</summary>
internal sealed class TreeStages(TrainingPlan plan, NetworkTrainer trainer)
{
    /// <summary>The half-lives of a row in the correction's two parts, in periods.</summary>
    private const double HalfLife = 0.18;
    private const double HalfLifeWithAge = 0.5;

    /// <summary>The weight of the part that knows the rows' ages.</summary>
    private const double WeightWithAge = 0.35;

    private static readonly InputPlan Age = new(
        "?age",
        "",
        new NumberTransform(0, 0, 1),
        [],
        Width: 1
    );

    private IReadOnlyList<int>? _stoppedAt;

    /// <summary>Grows trees for the stable model. Without validation rows, it repeats the rounds at which the last call stopped early.</summary>
    public HeadTrees[] GrowStable(int rounds, SplitTable rows, SplitTable? validation)
    {
        TargetEncoding.HideRareValues(plan.Model, rows);
        var stage = PlanOf(plan.Update!.StableTrees!, rounds, plan.Model.Inputs) with
        {
            RoundsByOutput = _stoppedAt,
        };
        using var fitted = trainer.FitTrees(stage, rows, validation);
        _stoppedAt = validation is null ? null : fitted.Rounds;
        return TreesOf(fitted);
    }

    /// <summary>
    /// Grows the correction as the mean of two models. One favors the newest rows. The other splits on the rows' ages, and keeps only the
    /// branches of the newest: it finds an abrupt change, but follows noise more often.
    /// </summary>
    /// <param name="rows">The recent rows, with the stable model's scores as offsets.</param>
    /// <param name="ages">Their ages, in periods.</param>
    public HeadTrees[] GrowRecent(SplitTable rows, double[] ages)
    {
        TargetEncoding.HideRareValues(plan.Model, rows);
        var settings = plan.Update!.RecentTrees!;
        var roundsWithAge = settings.NumIterations / 2;
        var plain = Grow(settings.NumIterations - roundsWithAge, plan.Model.Inputs, rows, HalfLife);
        if (roundsWithAge == 0)
            return plain;

        var features = ((FeatureColumn.Dense)rows.Features[0]).Values;
        var widened = new RowStore<float>(rows.Rows, features.Width + 1, rows.Spill);
        for (var row = 0; row < rows.Rows; row++)
        {
            features[row].CopyTo(widened[row]);
            widened[row][^1] = (float)ages[row];
        }
        var withAge = Grow(
            roundsWithAge,
            [.. plan.Model.Inputs, Age],
            rows with
            {
                Features = [new FeatureColumn.Dense(widened)],
            },
            HalfLifeWithAge
        );
        return
        [
            .. withAge.Zip(
                plain,
                (one, other) =>
                    one.Prune(features.Width)
                        .Scale(WeightWithAge)
                        .Add(other.Scale(1 - WeightWithAge))
            ),
        ];

        HeadTrees[] Grow(
            int rounds,
            IReadOnlyList<InputPlan> inputs,
            SplitTable table,
            double halfLife
        )
        {
            var weights = Array.ConvertAll(ages, age => Math.Pow(0.5, age / halfLife));
            using var fitted = trainer.FitTrees(
                PlanOf(settings, rounds, inputs),
                table.Weight(weights),
                validation: null
            );
            return TreesOf(fitted);
        }
    }

    private TrainingPlan PlanOf(
        TreesConfig settings,
        int rounds,
        IReadOnlyList<InputPlan> inputs
    ) =>
        plan with
        {
            Model = TargetEncoding.AsNumbers(
                plan.Model with
                {
                    Inputs = inputs,
                    Trees = settings with { NumIterations = rounds },
                }
            ),
        };

    private HeadTrees[] TreesOf(FittedTrees fitted) =>
        [.. plan.Model.Heads.Select(head => fitted.Trained.Trees[head.Name])];
}
