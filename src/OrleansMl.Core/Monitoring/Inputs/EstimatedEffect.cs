using System.Numerics.Tensors;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks.Classification;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring.Inputs;

/// <summary>
/// What a fault does to a model's predictions. If the sound predictions are calibrated, the squared error grows by the squared change, and the
/// log loss by the Kullback-Leibler divergence, so the estimate needs no labels.
/// </summary>
/// <param name="LossIncrease">Relative to the test score; null for a version without one, and for other losses.</param>
/// <param name="Size">The loss increase, or else the relative size of the change.</param>
/// <param name="Description">A sentence about the predictions.</param>
public sealed record EstimatedEffect(double? LossIncrease, double Size, string Description)
{
    /// <summary>Compares the predictions for the same rows; null if they hold neither classes nor numbers.</summary>
    public static EstimatedEffect? Of(
        LiveTask task,
        IReadOnlyList<(PredictedValue Sound, PredictedValue Faulty)> rows
    )
    {
        if (rows.Count == 0)
            return null;
        if (rows.All(row => row.Sound.Label is not null))
            return OfClasses(task, rows);
        if (!rows.All(row => double.IsFinite(row.Faulty.Number - row.Sound.Number ?? double.NaN)))
            return null;

        double[] changes =
        [
            .. rows.Select(row => Math.Abs(row.Faulty.Number!.Value - row.Sound.Number!.Value)),
        ];
        var square = TensorPrimitives.SumOfSquares<double>(changes) / rows.Count;
        var spread = TensorPrimitives.StdDev<double>([
            .. rows.Select(row => row.Sound.Number!.Value),
        ]);
        var increase = Increase(task.FindTestScore(MetricNames.RootMeanSquaredError)?.Value);
        return new(
            increase,
            increase ?? Increase(spread) ?? Math.Sign(square),
            Invariant($"It changes a prediction by about {changes.Average():G3} on average.")
        );

        double? Increase(double? error) =>
            error > 0 ? Math.Sqrt(1 + (square / (error * error)).Value) - 1 : null;
    }

    private static EstimatedEffect OfClasses(
        LiveTask task,
        IReadOnlyList<(PredictedValue Sound, PredictedValue Faulty)> rows
    )
    {
        var changed = rows.Average(row => row.Sound.Label == row.Faulty.Label ? 0.0 : 1);
        double? increase =
            task.FindTestScore(MetricNames.LogLoss) is { Value: > 0 } test
            && rows.All(row =>
                row is { Sound.Probabilities: not null, Faulty.Probabilities: not null }
            )
                ? Math.Max(0, rows.Average(row => Divergence(row.Sound, row.Faulty))) / test.Value
                : null;
        return new(
            increase,
            increase ?? changed,
            Invariant($"It changes the predicted class of about {100 * changed:0.#}% of the rows.")
        );
    }

    private static double Divergence(PredictedValue sound, PredictedValue faulty) =>
        sound.Probabilities!.Sum(each =>
            each.Value
            * (
                ClassificationEvaluator.LogLossOf(
                    faulty.Probabilities!.GetValueOrDefault(each.Key, faulty.Rest)
                ) - ClassificationEvaluator.LogLossOf(each.Value)
            )
        );
}
