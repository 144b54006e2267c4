using System.Globalization;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Datasets;
using static System.FormattableString;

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

    /// <summary>Returns the plan's optimizer, with the best values for the penalties that it leaves open. The seed has no effect.</summary>
    public static OptimizerConfig Choose(TrainingPlan plan, SplitTable table, Action heartbeat)
    {
        var optimizer = plan.Trainer.Optimizer;
        if (optimizer.TunesPenalty && table.Rows >= 2 * Folds)
            optimizer = optimizer with
            {
                Penalty = ChooseShared(plan.Model, optimizer, table, heartbeat),
            };
        return CategoryPenalties.Choose(plan.Model, optimizer, table, heartbeat);
    }

    /// <summary>Returns the notes that report the chosen penalties.</summary>
    public static IEnumerable<string> Describe(OptimizerConfig optimizer)
    {
        List<string> chosen = optimizer.TunesPenalty ? [Invariant($"{optimizer.Penalty}")] : [];
        chosen.AddRange(
            optimizer.CategoryPenalties?.Select(input =>
                Invariant($"{input.Value} for '{input.Key}'")
            )
                ?? []
        );
        if (chosen.Count > 0)
            yield return $"Cross-validation within the training rows chose the L2 penalty {string.Join(", ", chosen)}. A configuration with a fixed penalty skips this step.";
    }

    private static double ChooseShared(
        ModelPlan model,
        OptimizerConfig optimizer,
        SplitTable table,
        Action heartbeat
    )
    {
        var weights = ParameterNames.Of(model).Sum(spec => spec.Elements);
        var folds = TuningFold.Of(
            model,
            table.Rows > MaxRows ? table.Sample(MaxRows) : table,
            Folds,
            weights < MinLargeWeights ? EnoughHeldOutRows : EnoughHeldOutRowsIfLarge
        );
        List<double> losses = [];
        // The squared error has a larger curvature than the logistic loss.
        var penalty = model.Heads.Any(head => head.Type is FeatureType.Number) ? 256.0 : 16.0;
        for (; penalty >= MinPenalty; penalty /= Factor)
        {
            var tried = optimizer with { Penalty = penalty };
            losses.Add(folds.Average(fold => fold.Score(fold.Fit(tried, heartbeat))));
            if (losses is [.., var previous, var last] && last >= previous)
                break;
        }

        if (losses is not [.., var before, var best, var after] || after < best)
            return penalty * Factor;

        // The minimum of the parabola through the best loss and its neighbors, on a logarithmic scale.
        var offset = (after - before) / (2 * (before - (2 * best) + after));
        return Round(penalty * Math.Pow(Factor, 1 + offset));
    }

    // Two digits, so that the note states the exact value.
    private static double Round(double penalty) =>
        double.Parse(
            penalty.ToString("G2", CultureInfo.InvariantCulture),
            CultureInfo.InvariantCulture
        );
}
