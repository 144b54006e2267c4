using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Tasks.Classification;

/// <summary>Scores a class and its probabilities. Log loss decides, or accuracy if a version gives no probabilities.</summary>
/// <param name="signature">Needed only to decode outputs.</param>
public sealed class ClassificationEvaluator(ModelSignature? signature = null)
    : TaskEvaluator,
        IRowLosses
{
    /// <summary>The squared error of the probabilities, summed over the classes: 0 to 2.</summary>
    public const string Brier = "brier";

    /// <summary>The mean gap between the confidence and the accuracy in the <see cref="Bins"/>.</summary>
    public const string CalibrationError = "calibration_error";

    /// <summary>The ratio whose count is that of the true labels that match no class.</summary>
    public const string Unmatched = "unmatched";

    /// <summary>The probability floor, so that one impossible outcome cannot make the log loss infinite.</summary>
    public const double MinProbability = 1e-15;

    private const int BinCount = 10;

    // The positions of a row's statistics.
    private const int IsRight = 0;
    private const int LogLoss = 1;
    private const int BrierScore = 2;
    private const int Confidence = 3;
    private const int IsUnmatched = 4;

    /// <summary>The ratios of correct rows to their summed confidence, for confidence bins of equal width.</summary>
    public static IReadOnlyList<string> Bins { get; } =
    [.. Enumerable.Range(0, BinCount).Select(bin => $"confidence_{bin}")];

    public override IReadOnlyList<MetricInfo> Deciding { get; } =
    [CommonMetrics.LogLoss, CommonMetrics.Accuracy];

    public override string ExpectedTruth => "a class";

    /// <summary>Computes a row's log loss from the probability of its true class.</summary>
    public static double LogLossOf(double probability) =>
        -Math.Log(Math.Clamp(probability, MinProbability, 1));

    public override IReadOnlyList<PredictedValue> Decode(IReadOnlyList<InferenceTensor> outputs) =>
        PredictedValues.Read(signature!, outputs);

    public override bool Accepts(GroundTruth truth) => truth.AsText() is not null;

    public override ScoredRow? Score(PredictedValue prediction, GroundTruth truth)
    {
        if (prediction.Label is null || truth.AsText() is not { } reported)
            return null;

        var label = ClassSpelling.Match(prediction, reported);
        var isRight = prediction.Label == label;
        if (prediction is not { Probabilities: { } probabilities, Confidence: { } confidence })
            return new([Convert.ToDouble(isRight)]);

        var probability = probabilities.GetValueOrDefault(label, prediction.Rest);
        var brier = prediction.Squares - (2 * probability) + 1;

        // A full list of probabilities may have been truncated, so the label can still be a class.
        var isUnmatched =
            !isRight
            && probabilities.Count < PredictedValue.MaxClasses
            && !probabilities.ContainsKey(label);
        return new([
            Convert.ToDouble(isRight),
            LogLossOf(probability),
            brier,
            confidence,
            Convert.ToDouble(isUnmatched),
        ]);
    }

    public override MetricEstimate? Estimate(MetricSums sums, string name)
    {
        if (name is not CalibrationError)
            return base.Estimate(sums, name);

        var rows = sums[MetricNames.LogLoss];
        var gaps = Bins.Sum(bin => Math.Abs(sums[bin].Numerator - sums[bin].Denominator));
        return rows.Count == 0 ? null : new(gaps / rows.Denominator, null, rows.Count);
    }

    public (double Gain, string Loss) Compare(ScoredRow own, ScoredRow other) =>
        HasProbabilities(own) && HasProbabilities(other)
            ? (other[LogLoss] - own[LogLoss], "log loss")
            : (own[IsRight] - other[IsRight], "error rate");

    private protected override void AddUnit(MetricSums sums, ReadOnlySpan<ScoredRow> unit)
    {
        foreach (var row in unit)
        {
            sums.Add(MetricNames.Accuracy, row[IsRight]);
            if (!HasProbabilities(row))
                continue;

            sums.Add(MetricNames.LogLoss, row[LogLoss]);
            sums.Add(Brier, row[BrierScore]);
            sums.Add(Unmatched, row[IsUnmatched], row[IsUnmatched]);
            var bin = Math.Clamp((int)(row[Confidence] * BinCount), 0, BinCount - 1);
            sums.Add(Bins[bin], row[IsRight], row[Confidence]);
        }
    }

    private protected override IEnumerable<string> NameMetrics(MetricSums sums) =>
        [MetricNames.Accuracy, MetricNames.LogLoss, Brier, CalibrationError];

    private static bool HasProbabilities(ScoredRow row) => row.Statistics.Length > LogLoss;
}
