using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Comparisons;

/// <summary>Scores outputs with several numbers per row. A row counts once, with its mean errors.</summary>
internal static class VectorScores
{
    /// <summary>Splits an output into its rows.</summary>
    public static IReadOnlyList<PredictedValue> Read(InferenceTensor output)
    {
        var (values, rows) = (TensorValues.Numbers(output), (int)output.Shape[0]);
        return
        [
            .. Enumerable
                .Range(0, rows)
                .Select(row => new PredictedValue
                {
                    Vector = values.AsMemory(row * (values.Length / rows), values.Length / rows),
                }),
        ];
    }

    /// <summary>Returns a row's scores; null if the ground truth is missing or the prediction is not finite.</summary>
    /// <exception cref="InvalidInputException">The prediction and the ground truth differ in shape.</exception>
    public static ScoredPrediction? Score(
        ComparedOutput output,
        PredictedValue prediction,
        PredictedValue? baseline,
        TensorCell? truth
    )
    {
        if (truth is null)
            return null;

        var shape = output.Signature.Outputs.First(tensor => tensor.Name == output.Name).Shape;
        if (
            truth.Length != prediction.Vector.Length
            || RowShapes.Fit([.. shape.Skip(1)], truth.Shape) is null
        )
            throw new InvalidInputException(
                $"The output '{output.Name}' has {prediction.Vector.Length} values of the shape [{string.Join(", ", shape.Skip(1))}] per row, but '{output.Truth.Name}' has the shape [{string.Join(", ", truth.Shape)}]."
            );

        var errors = ErrorsOf(prediction, truth);
        return Count(errors) is not { } counters
            ? null
            : new ScoredPrediction(
                counters,
                output.Share is { } share
                    ? errors.Average(error => NumberMetrics.PinballLoss(error, (float)share))
                    : null
            )
            {
                Baseline =
                    baseline?.Vector.Length == truth.Length
                        ? Count(ErrorsOf(baseline, truth))
                        : null,
            };
    }

    private static double[] ErrorsOf(PredictedValue prediction, TensorCell truth) =>
        [.. Enumerable.Range(0, truth.Length).Select(i => prediction.Vector.Span[i] - truth[i])];

    private static QualityCounters? Count(double[] errors)
    {
        var square = errors.Average(error => error * error);
        return !double.IsFinite(square * square)
            ? null
            : new QualityCounters
            {
                Count = 1,
                Absolute = errors.Average(Math.Abs),
                Squares = square,
                FourthPowers = square * square,
                AbsoluteDeviations = 0,
                SquareDeviations = 0,
            };
    }
}
