using System.Globalization;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>
/// Chooses a linear model's L2 penalty by cross-validation within its training rows. It follows the regularization path from strong to
/// weak penalties, where each solution is a good start for the next, until the held-out loss stops falling.
/// </summary>
internal static class PenaltyTuning
{
    private const int Folds = 3;
    private const double Factor = 4;
    private const double MinPenalty = 1.0 / 64;

    /// <summary>The penalty applies to the sum of the rows' losses, so its best value changes little with more rows.</summary>
    private const int MaxRows = 8_000;

    /// <summary>Further folds are skipped once this many rows are held out.</summary>
    private const int EnoughHeldOutRows = 1_000;

    /// <summary>The same for a model with many terms and classes, whose folds would take most of the run's time.</summary>
    private const int EnoughHeldOutRowsIfLarge = 300;

    private const int MinLargeWeights = 1 << 19;

    /// <summary>Returns the plan's penalty, or the best one if the plan leaves it open. The seed has no effect.</summary>
    public static double Choose(TrainingPlan plan, SplitTable table, Action pulse)
    {
        if (!plan.Trainer.Optimizer.TunesPenalty || table.Rows < 2 * Folds)
            return plan.Trainer.Optimizer.Penalty;

        var model = plan.Model;
        var folds = Split(model, table.Rows > MaxRows ? table.Sample(MaxRows) : table);
        List<double> losses = [];
        // The squared error has a larger curvature than the logistic loss.
        var penalty = model.Heads.Any(head => head.Type is FeatureType.Number) ? 256.0 : 16.0;
        for (; penalty >= MinPenalty; penalty /= Factor)
        {
            losses.Add(
                folds.Average(fold =>
                    Loss(
                        model,
                        LinearModel.Fit(
                            model,
                            fold.Training,
                            penalty,
                            fold.Arrays,
                            isRough: true,
                            pulse
                        ),
                        fold.HeldOut
                    )
                )
            );
            if (losses is [.., var previous, var last] && last >= previous)
                break;
        }

        if (losses is not [.., var before, var best, var after] || after < best)
            return penalty * Factor;

        // The minimum of the parabola through the best loss and its neighbors, on a logarithmic scale.
        var offset = (after - before) / (2 * (before - (2 * best) + after));
        return Round(penalty * Math.Pow(Factor, 1 + offset));
    }

    /// <summary>Returns the note that reports a chosen penalty.</summary>
    public static string Describe(double penalty) =>
        FormattableString.Invariant(
            $"Cross-validation within the training rows chose the L2 penalty {penalty}. Set trainer.optimizer.penalty to skip this step."
        );

    private static List<(SplitTable Training, SplitTable HeldOut, List<double[]> Arrays)> Split(
        ModelPlan model,
        SplitTable table
    )
    {
        // Rows of one group predict each other, which would reward memorizing them.
        var hasGroups =
            table.Groups is { } groups
            && Enumerable
                .Range(0, table.Rows)
                .Select(row => groups[row][0])
                .Distinct()
                .Skip(2 * Folds)
                .Any();
        var folds = FoldPlan.Of(
            new CrossValidationConfig { Folds = Folds, Group = hasGroups ? "group" : null },
            table with
            {
                Times = null,
                Groups = hasGroups ? table.Groups : null,
            },
            model,
            seed: 0
        );
        var weights = ParameterNames.Of(model).Sum(spec => spec.Elements);
        var enough = weights < MinLargeWeights ? EnoughHeldOutRows : EnoughHeldOutRowsIfLarge;
        var count = Math.Min(Folds, Math.Ceiling((double)enough * Folds / table.Rows));
        return
        [
            .. Enumerable
                .Range(0, (int)count)
                .Select(fold =>
                    (
                        table.Take(folds.Training(fold)),
                        table.Take(folds.HeldOut(fold)),
                        LinearModel.Zeros(model)
                    )
                ),
        ];
    }

    private static double Loss(ModelPlan model, LinearModel fitted, SplitTable heldOut) =>
        fitted
            .Predict(heldOut, 0, heldOut.Rows)
            .Select(
                (prediction, i) =>
                    model.Heads[i].Weight
                    * PredictionScorer.Loss(model.Heads[i], prediction, heldOut.Targets[i], 0)
            )
            .Sum();

    // Two digits, so that the note states the exact value.
    private static double Round(double penalty) =>
        double.Parse(
            penalty.ToString("G2", CultureInfo.InvariantCulture),
            CultureInfo.InvariantCulture
        );
}
