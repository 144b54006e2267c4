using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>
/// Chooses an L2 penalty for each categorical input with many rare values. One ID may explain most of the target and another nothing,
/// so no single penalty suits both. A value's weight is about proportional to 1 / (curvature + penalty), so one fit predicts the
/// held-out loss of every other penalty. The number of fits therefore does not grow with the number of inputs.
/// </summary>
internal static class CategoryPenalties
{
    private const int Folds = 5;
    private const int MaxRows = 300_000;
    private const int EnoughHeldOutRows = 10_000;
    private const int MaxFits = 5;
    private const double Factor = 2;
    private const double MinPenalty = 1.0 / 64;
    private const double MaxPenalty = 4_096;

    /// <summary>The fraction of the loss that another penalty must save.</summary>
    private const double MinGain = 1e-5;

    /// <summary>Returns the optimizer with the <see cref="OptimizerConfig.CategoryPenalties"/> that had the lowest held-out loss.</summary>
    public static OptimizerConfig Choose(
        ModelPlan model,
        OptimizerConfig optimizer,
        SplitTable table,
        Action heartbeat
    )
    {
        if (optimizer.CategoryPenalties is null || table.Rows < 2 * Folds)
            return optimizer;

        var penalties = optimizer.CategoryPenalties.ToDictionary();
        var folds = TuningFold.Of(
            model,
            table.Rows > MaxRows ? table.Sample(MaxRows) : table,
            Folds,
            EnoughHeldOutRows
        );
        var inputs = model.Inputs.Where(input => penalties.ContainsKey(input.Name)).ToList();
        List<(OptimizerConfig Optimizer, double Loss)> tried = [];
        while (tried.Count < MaxFits)
        {
            var current = optimizer with { CategoryPenalties = penalties };
            var fits = folds.ConvertAll(fold => new Fit(model, fold, fold.Fit(current, heartbeat)));
            var loss = fits.Average(fit => fit.Loss);
            tried.Add((current, loss));

            var next = inputs.ToDictionary(
                input => input.Name,
                input => Descend(input, penalties[input.Name], loss, fits, heartbeat)
            );
            if (next.All(input => input.Value == penalties[input.Key]))
                break;
            penalties = next;
        }
        return tried.MinBy(each => each.Loss).Optimizer;
    }

    /// <summary>Raises or lowers one input's penalty for as long as the predicted loss falls.</summary>
    private static double Descend(
        InputPlan input,
        double fitted,
        double loss,
        List<Fit> fits,
        Action heartbeat
    )
    {
        var curves = fits.ConvertAll(fit => fit.LossByPenalty(input, fitted));
        var best = fitted;
        foreach (var factor in (double[])[Factor, 1 / Factor])
        {
            for (
                var penalty = fitted * factor;
                penalty is >= MinPenalty and <= MaxPenalty;
                penalty *= factor
            )
            {
                heartbeat();
                var predicted = curves.Average(curve => curve(penalty));
                if (!(predicted < loss * (1 - MinGain)))
                    break;
                best = penalty;
                loss = predicted;
            }
        }
        return best;
    }

    private sealed class Fit(ModelPlan model, TuningFold fold, LinearModel fitted)
    {
        /// <summary>The mean second derivative of a row's loss, for each head.</summary>
        private readonly double[] _curvatures =
        [
            .. fitted
                .Predict(fold.HeldOut, 0, fold.HeldOut.Rows)
                .Zip(model.Heads, (prediction, head) => head switch
                    {
                        { VariancePower: { } power } => prediction.Values.Average(mean =>
                            Math.Pow(mean, 2 - power)
                        ),
                        { Type: FeatureType.Number } => 1,
                        _ => prediction.Values.Average(probability =>
                            probability * (1.0 - probability)
                        ),
                    }),
        ];

        public double Loss => fold.Score(fitted);

        public Func<double, double> LossByPenalty(InputPlan input, double fittedPenalty)
        {
            var column = (FeatureColumn.Category)
                fold.Training.Features[InputGroup.IndexOf(model, input)];
            var rows = new int[input.Width];
            for (var row = 0; row < fold.Training.Rows; row++)
                rows[column.Index[row][0]]++;

            return penalty => fold.Score(fitted.Rescale(input, (head, value) =>
                    {
                        var curvature = rows[value] * _curvatures[head];
                        return (curvature + fittedPenalty) / (curvature + penalty);
                    }));
        }
    }
}
