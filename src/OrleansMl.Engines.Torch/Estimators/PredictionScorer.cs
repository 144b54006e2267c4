using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks.Classification;
using OrleansMl.Core.Training.Tasks.Regression;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>Scores predictions against ground truth.</summary>
internal static class PredictionScorer
{
    /// <summary>Scores the predictions for a range of rows.</summary>
    /// <param name="predictions">One prediction per head.</param>
    /// <param name="first">The index of the first row.</param>
    /// <param name="into">The accumulators to update.</param>
    public static void Add(
        IReadOnlyList<HeadPlan> heads,
        IReadOnlyList<HeadPrediction> predictions,
        SplitTable table,
        int first,
        IReadOnlyList<ModelMetrics> into
    )
    {
        if (heads[0].Objective is not null)
        {
            foreach (var metrics in into)
                metrics.Objective().Add(predictions[0].Values);

            return;
        }

        if (heads[0].Task is not null)
        {
            foreach (var metrics in into)
            foreach (var (row, score) in predictions[0].Values.Index())
                metrics.AddScore(
                    score,
                    table.Targets[0].Read(first + row),
                    table.Groups?[first + row][0] ?? 0
                );
            return;
        }

        var loss = 0.0;
        var rows = 0;
        for (var i = 0; i < heads.Count; i++)
        {
            loss += heads[i].Weight * Loss(heads[i], predictions[i], table.Targets[i], first);
            rows = AddOutput(i, predictions[i], table, first, into);
        }
        foreach (var metrics in into)
            metrics.AddLoss(loss, rows);
    }

    /// <summary>Adds one output's predictions to all metrics but the loss, and returns the number of rows.</summary>
    public static int AddOutput(
        int output,
        HeadPrediction prediction,
        SplitTable table,
        int first,
        IReadOnlyList<ModelMetrics> into
    )
    {
        var target = table.Targets[output];
        var rows =
            target is TargetColumn.Category ? prediction.Classes.Length : prediction.Values.Length;
        switch (target)
        {
            case TargetColumn.Category category:
                var classes = Truths(row => category.Classes[row][0]);
                foreach (var metrics in into)
                    metrics.Category(output).Add(prediction.Values, prediction.Classes, classes);
                break;
            case TargetColumn.Binary binary:
                var flags = Truths(row => binary.Flags[row][0] > 0.5f);
                foreach (var metrics in into)
                    metrics.Binary(output).Add(prediction.Values, flags);
                break;
            case TargetColumn.Number number:
                var values = Truths(row => number.Values[row][0]);
                foreach (var metrics in into)
                    metrics.Number(output).Add(prediction.Values, values);
                break;
        }
        return rows;

        T[] Truths<T>(Func<int, T> groundTruth) =>
            [.. Enumerable.Range(first, rows).Select(groundTruth)];
    }

    /// <summary>Returns a head's mean loss on the rows starting at <paramref name="first"/>.</summary>
    public static double Loss(
        HeadPlan head,
        HeadPrediction prediction,
        TargetColumn target,
        int first
    )
    {
        var rows =
            target is TargetColumn.Category ? prediction.Classes.Length : prediction.Values.Length;
        var sum = 0.0;
        var all = 0.0;
        for (var row = 0; row < rows; row++)
        {
            (double loss, double weight) = target switch
            {
                TargetColumn.Category category => Of(
                    prediction.Values[
                        (row * head.Classes.Count) + category.Classes[first + row][0]
                    ],
                    category.Classes[first + row][0]
                ),
                TargetColumn.Binary binary => binary.Flags[first + row][0] > 0.5f
                    ? Of(prediction.Values[row], 1)
                    : Of(1 - prediction.Values[row], 0),
                _ when head.VariancePower is { } power => (
                    Deviance.Of(prediction.Values[row], target.Read(first + row), power),
                    1.0
                ),
                _ => (
                    OfError(
                        head,
                        (
                            prediction.Values[row]
                            - ((TargetColumn.Number)target).Values[first + row][0]
                        ) / head.TargetScale
                    ),
                    1.0
                ),
            };
            weight *= target.WeightOf(first + row);
            sum += weight * loss;
            all += weight;
        }
        return all > 0 ? sum / all : 0;

        (double, double) Of(double probability, int label) =>
            (
                ClassificationEvaluator.LogLossOf(probability),
                head.ClassWeights.Count > 0 ? head.ClassWeights[label] : 1.0
            );
    }

    private static double OfError(HeadPlan head, double error) =>
        head.Loss switch
        {
            LossKind.MeanAbsolute => Math.Abs(error),
            LossKind.Huber when Math.Abs(error) > head.HuberDelta => head.HuberDelta
                * (Math.Abs(error) - (head.HuberDelta / 2)),
            LossKind.Huber => error * error / 2,
            LossKind.Quantile => RegressionEvaluator.PinballLoss(error, head.Share!.Value),
            _ => error * error,
        };
}
