using System.Numerics.Tensors;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks.Classification;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring.Inputs;

/// <summary>What a fault does to a model's predictions, estimated without labels.</summary>
/// <remarks>
/// The same rows are predicted with and without the fault. If the sound predictions are calibrated, their errors are uncorrelated with the
/// change. The mean squared error then grows by the mean squared change c, and the RMSE r by the factor √(1 + c/r²). For classes, the log
/// loss grows by the Kullback-Leibler divergence of the faulty probabilities from the sound ones.
/// </remarks>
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
        return rows.All(row => double.IsFinite(row.Faulty.Number - row.Sound.Number ?? double.NaN))
            ? OfNumbers(
                task,
                [.. rows.Select(row => row.Sound.Number!.Value)],
                [.. rows.Select(row => row.Faulty.Number!.Value)]
            )
            : null;
    }

    private static EstimatedEffect OfNumbers(LiveTask task, double[] sound, double[] faulty)
    {
        double[] changes = [.. faulty.Zip(sound, (after, before) => Math.Abs(after - before))];
        var squaredChange = TensorPrimitives.SumOfSquares<double>(changes) / changes.Length;
        var increase = RelativeIncrease(
            task.FindTestScore(MetricNames.RootMeanSquaredError)?.Value,
            squaredChange
        );

        // Without a test score, the predictions' spread stands in for the error. If they are constant, any change is large.
        var size = increase
            ?? RelativeIncrease(TensorPrimitives.StdDev<double>(sound), squaredChange)
            ?? Math.Sign(squaredChange);
        return new(
            increase,
            size,
            Invariant($"It changes a prediction by about {changes.Average():G3} on average.")
        );
    }

    private static double? RelativeIncrease(double? error, double squaredChange) =>
        error is { } rmse && rmse > 0 ? Math.Sqrt(1 + (squaredChange / (rmse * rmse))) - 1 : null;

    private static EstimatedEffect OfClasses(
        LiveTask task,
        IReadOnlyList<(PredictedValue Sound, PredictedValue Faulty)> rows
    )
    {
        var changed = rows.Average(row => row.Sound.Label == row.Faulty.Label ? 0.0 : 1);
        var hasProbabilities = rows.All(row =>
            row is { Sound.Probabilities: not null, Faulty.Probabilities: not null }
        );
        double? increase = null;
        if (hasProbabilities && task.FindTestScore(MetricNames.LogLoss) is { Value: > 0 } test)
            increase =
                Math.Max(0, rows.Average(row => Divergence(row.Sound, row.Faulty))) / test.Value;

        return new(
            increase,
            increase ?? changed,
            Invariant($"It changes the predicted class of about {100 * changed:0.#}% of the rows.")
        );
    }

    /// <summary>Returns the Kullback-Leibler divergence over the classes that the sound prediction lists.</summary>
    private static double Divergence(PredictedValue sound, PredictedValue faulty)
    {
        var divergence = 0.0;
        foreach (var (label, probability) in sound.Probabilities!)
        {
            var other = faulty.Probabilities!.GetValueOrDefault(label, faulty.Rest);
            divergence +=
                probability
                * (
                    ClassificationEvaluator.LogLossOf(other)
                    - ClassificationEvaluator.LogLossOf(probability)
                );
        }
        return divergence;
    }
}
