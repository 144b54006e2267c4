using System.Text.Json;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks.Classification;
using OrleansMl.Core.Training.Tasks.Regression;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Outcomes.Races;

/// <summary>The loss of single predictions, by the metric that decides between a model's versions.</summary>
public sealed class RaceLoss(RetrainedTask task)
{
    // One impossible outcome, such as a new class, must not decide.
    private const double MaxLogLoss = 12;

    private LossConfig Trained => task.Config.Outputs[0].Loss;

    /// <summary>The quantile that the model predicts, or null.</summary>
    public double? Quantile => Trained.Kind is LossKind.Quantile ? Trained.Share : null;

    public MetricInfo Metric =>
        task.IsClassifier ? CommonMetrics.LogLoss
        : Quantile is null ? CommonMetrics.Rmse
        : CommonMetrics.Pinball;

    /// <summary>
    /// Whether the metric can compare the model with a constant. Class weights, label smoothing and robust losses move the predictions
    /// away from the metric's optimum on purpose, so a good model may lose by it.
    /// </summary>
    public bool RatesConstants =>
        Trained
            is {
                Kind: not (LossKind.MeanAbsolute or LossKind.Huber),
                ClassWeights.Weighting: ClassWeighting.None,
                LabelSmoothing: 0
            };

    /// <summary>Returns the log loss, the pinball loss or the squared error; NaN if the prediction or the label is unusable.</summary>
    public double Of(PredictedValue predicted, GroundTruth truth)
    {
        if (task.IsClassifier)
            return predicted.Probabilities is { } classes && truth.AsText() is { } label
                ? Math.Min(
                    MaxLogLoss,
                    ClassificationEvaluator.LogLossOf(
                        classes.GetValueOrDefault(predicted.MatchClass(label), predicted.Rest)
                    )
                )
                : double.NaN;

        var error = (predicted.Number - truth.AsNumber()) ?? double.NaN;
        return Quantile is { } level
            ? RegressionEvaluator.PinballLoss(error, level)
            : error * error;
    }

    /// <summary>Converts a mean of <see cref="Of"/> to the <see cref="Metric"/>.</summary>
    public double Pool(double mean) => Metric == CommonMetrics.Rmse ? Math.Sqrt(mean) : mean;

    /// <summary>Returns the weight of an outcome, times its sample weight.</summary>
    public double WeightOf(OutcomeRow row) =>
        task.Config.Outputs[0].SampleWeight is { } column
        && JsonElement.Parse(row.Prediction.Inputs!).TryGetProperty(column, out var cell)
        && ValueText.ToNumber(cell.ToString()) is >= 0 and < double.PositiveInfinity and var own
            ? row.Weight * own
            : row.Weight;
}
