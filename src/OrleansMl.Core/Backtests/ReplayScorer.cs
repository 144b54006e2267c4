using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Retraining;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks.Classification;

namespace OrleansMl.Core.Backtests;

/// <summary>Scores the predictions of a replay against the table's labels.</summary>
internal sealed class ReplayScorer
{
    private readonly RetrainedTask _task;
    private readonly string? _positive;
    private readonly string? _negative;
    private readonly (double FalsePositive, double FalseNegative)? _costs;

    public ReplayScorer(RetrainedTask first)
    {
        _task = first;
        if (!first.IsClassifier || first.Classes is not [_, _] classes)
            return;

        _positive = ClassSpelling.Find(
            classes,
            PositiveClasses.FindRecorded(first.Version, first.Config.Outputs[0].Name) ?? classes[1]
        ) ?? classes[1];
        _negative = classes.First(name => name != _positive);
        if (
            first.Config.Outputs[0].Threshold is { } threshold
            && (threshold.FalsePositiveCost ?? threshold.FalseNegativeCost) is not null
        )
            _costs = (threshold.FalsePositiveCost ?? 1, threshold.FalseNegativeCost ?? 1);
    }

    public string Metric =>
        _task.IsClassifier ? MetricNames.LogLoss : MetricNames.RootMeanSquaredError;

    public bool HasCosts => _costs is not null;

    /// <summary>Whether labels and predictions have a mean.</summary>
    public bool HasMeans => !_task.IsClassifier || _positive is not null;

    /// <summary>Returns a prediction with the probabilities that an application's predictor would return.</summary>
    public static PredictedValue Calibrate(PredictedValue value, Calibration? calibration)
    {
        if (calibration?.Offsets is null || value.Probabilities is not { } classes)
            return value;

        var calibrated = calibration.Apply([.. classes.Keys], [.. classes.Values]);
        return value with { Probabilities = classes.Keys.Zip(calibrated).ToDictionary() };
    }

    /// <summary>Returns the metric of a mean of <see cref="RowScore.Loss"/>.</summary>
    public double Pool(double mean) => _task.IsClassifier ? mean : Math.Sqrt(mean);

    /// <summary>Returns a constant with the class that costs least.</summary>
    public PredictedValue Decide(PredictedValue constant) =>
        _costs is var (falsePositive, falseNegative)
            ? constant with
            {
                Label =
                    falseNegative * ProbabilityOf(constant, _positive!)
                    > falsePositive * ProbabilityOf(constant, _negative!)
                        ? _positive
                        : _negative,
            }
            : constant;

    /// <summary>Returns a label as a number, which is 1 for the positive class and 0 for any other.</summary>
    public double ToNumber(PredictedValue served, GroundTruth truth) =>
        _task.IsClassifier
            ? Convert.ToDouble(IsPositive(served, truth.AsText()))
            : truth.AsNumber() ?? double.NaN;

    /// <param name="truth">Null for a row without a label, which gets no loss.</param>
    public RowScore Score(PredictedValue value, GroundTruth? truth)
    {
        if (!_task.IsClassifier)
            return new(
                value.Number ?? double.NaN,
                Math.Pow((value.Number - truth?.AsNumber()) ?? double.NaN, 2),
                0
            );

        var probability = truth?.AsText() is { } label ? ProbabilityOf(value, label) : double.NaN;
        var cost = (IsPositive(value, value.Label), IsPositive(value, truth?.AsText())) switch
        {
            (true, false) => _costs?.FalsePositive,
            (false, true) => _costs?.FalseNegative,
            _ => 0,
        };
        return new(
            _positive is null ? probability : ProbabilityOf(value, _positive),
            ClassificationEvaluator.LogLossOf(probability),
            cost ?? 0
        );
    }

    private static double ProbabilityOf(PredictedValue value, string label) =>
        value.Probabilities?.GetValueOrDefault(value.MatchClass(label), value.Rest) ?? 0;

    private bool IsPositive(PredictedValue value, string? label) =>
        label is not null
        && _positive is not null
        && value.MatchClass(label) == value.MatchClass(_positive);

    /// <param name="Prediction">The number, the probability of the positive class of two, or else that of the row's label.</param>
    /// <param name="Loss">The squared error or the log loss; NaN without a label.</param>
    internal readonly record struct RowScore(double Prediction, double Loss, double Cost);
}
