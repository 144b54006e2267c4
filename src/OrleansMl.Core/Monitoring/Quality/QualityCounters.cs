using System.Globalization;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>Additive counters over predictions and their outcomes. The terms are few and small enough for double precision.</summary>
public sealed record QualityCounters
{
    /// <summary>The number of equal-width confidence bins.</summary>
    public const int Bins = 10;

    /// <summary>The probability floor for log loss, so that one zero-probability outcome cannot make the mean infinite.</summary>
    public const double MinProbability = 1e-15;

    public static QualityCounters Empty { get; } = new();

    /// <summary>The number of outcomes.</summary>
    public long Count { get; init; }

    /// <summary>The number of correct classifications.</summary>
    public long Correct { get; init; }

    /// <summary>The number of classification outcomes.</summary>
    public long Classes { get; init; }

    /// <summary>The number of classification outcomes with probabilities.</summary>
    public long Scored { get; init; }

    /// <summary>For classifiers with probabilities: the number of true labels that matched no class of the model.</summary>
    public long Unmatched { get; init; }

    /// <summary>The sum of −ln p of the true class.</summary>
    public double LogLoss { get; init; }

    /// <summary>The sum of the squared terms of <see cref="LogLoss"/>.</summary>
    public double LogLossSquares { get; init; }

    /// <summary>The sum of Brier scores.</summary>
    public double Brier { get; init; }

    /// <summary>The sum of the squared terms of <see cref="Brier"/>.</summary>
    public double BrierSquares { get; init; }

    /// <summary>The sum of absolute regression errors.</summary>
    public double Absolute { get; init; }

    /// <summary>The sum of the squared terms of <see cref="Absolute"/>.</summary>
    public double Squares { get; init; }

    /// <summary>The sum of the fourth powers of the terms of <see cref="Absolute"/>.</summary>
    public double FourthPowers { get; init; }

    /// <summary>The sum of the absolute errors' squared deviations from their mean; null in the counters of earlier releases.</summary>
    public double? AbsoluteDeviations { get; init; }

    /// <summary>The same for the squared errors.</summary>
    public double? SquareDeviations { get; init; }

    /// <summary>Per confidence bin: the count, the probability sum and the number correct. Empty if there are none.</summary>
    public IReadOnlyList<QualityBin> Calibration { get; init; } = [];

    /// <summary>Scores one prediction against its outcome. Returns null if their kinds differ or the error is not finite.</summary>
    /// <param name="label">The true class.</param>
    /// <param name="actual">The true numeric value.</param>
    public static QualityCounters? Of(PredictedValue prediction, string? label, double? actual)
    {
        ArgumentNullException.ThrowIfNull(prediction);
        if (prediction.Label is null)
            return Number(prediction.Number ?? double.NaN, label, actual);
        // Numeric class labels may be reported as numbers.
        if ((label ?? actual?.ToString("R", CultureInfo.InvariantCulture)) is not { } reported)
            return null;
        var groundTruth = ClassSpelling.Match(prediction, reported);
        var isRight = prediction.Label == groundTruth;
        var counters = new QualityCounters
        {
            Count = 1,
            Classes = 1,
            Correct = isRight ? 1 : 0,
        };
        if (prediction is not { Probabilities: { } probabilities, Confidence: { } confidence })
            return counters;
        var p = probabilities.TryGetValue(groundTruth, out var known) ? known : prediction.Rest;
        var loss = -Math.Log(Math.Max(p, MinProbability));
        var brier = prediction.Squares - (2 * p) + 1;
        var bins = new QualityBin[Bins];
        Array.Fill(bins, new QualityBin());
        bins[Math.Clamp((int)(confidence * Bins), 0, Bins - 1)] = new QualityBin
        {
            Count = 1,
            Confidence = confidence,
            Correct = isRight ? 1 : 0,
        };
        // A full list of probabilities may have been truncated, so the label can still be a class.
        var isUnmatched =
            !isRight
            && probabilities.Count < PredictedValue.MaxClasses
            && !probabilities.ContainsKey(groundTruth);
        return counters with
        {
            Scored = 1,
            Unmatched = isUnmatched ? 1 : 0,
            LogLoss = loss,
            LogLossSquares = loss * loss,
            Brier = brier,
            BrierSquares = brier * brier,
            Calibration = bins,
        };
    }

    public static QualityCounters operator +(QualityCounters a, QualityCounters b) => Add(a, b);

    public static QualityCounters Add(QualityCounters a, QualityCounters b)
    {
        ArgumentNullException.ThrowIfNull(a);
        ArgumentNullException.ThrowIfNull(b);
        return new QualityCounters
        {
            Count = a.Count + b.Count,
            Correct = a.Correct + b.Correct,
            Classes = a.Classes + b.Classes,
            Scored = a.Scored + b.Scored,
            Unmatched = a.Unmatched + b.Unmatched,
            LogLoss = a.LogLoss + b.LogLoss,
            LogLossSquares = a.LogLossSquares + b.LogLossSquares,
            Brier = a.Brier + b.Brier,
            BrierSquares = a.BrierSquares + b.BrierSquares,
            Absolute = a.Absolute + b.Absolute,
            Squares = a.Squares + b.Squares,
            FourthPowers = a.FourthPowers + b.FourthPowers,
            AbsoluteDeviations = a.AbsoluteErrors().Merge(b.AbsoluteErrors()).SquaredDeviations,
            SquareDeviations = a.SquaredErrors().Merge(b.SquaredErrors()).SquaredDeviations,
            Calibration =
                a.Calibration.Count == 0 ? b.Calibration
                : b.Calibration.Count == 0 ? a.Calibration
                :
                [
                    .. a.Calibration.Zip(
                        b.Calibration,
                        (x, y) =>
                            new QualityBin
                            {
                                Count = x.Count + y.Count,
                                Confidence = x.Confidence + y.Confidence,
                                Correct = x.Correct + y.Correct,
                            }
                    ),
                ],
        };
    }

    internal SampleSummary AbsoluteErrors() =>
        SampleSummary.OfSums(Count - Classes, Absolute, Squares, AbsoluteDeviations);

    internal SampleSummary SquaredErrors() =>
        SampleSummary.OfSums(Count - Classes, Squares, FourthPowers, SquareDeviations);

    private static QualityCounters? Number(double predicted, string? label, double? actual)
    {
        var groundTruth =
            actual
            ?? (
                double.TryParse(
                    label,
                    NumberStyles.Float,
                    CultureInfo.InvariantCulture,
                    out var number
                )
                    ? number
                    : double.NaN
            );
        var error = predicted - groundTruth;
        var square = error * error;
        return double.IsFinite(square * square)
            ? new QualityCounters
            {
                Count = 1,
                Absolute = Math.Abs(error),
                Squares = square,
                FourthPowers = square * square,
                AbsoluteDeviations = 0,
                SquareDeviations = 0,
            }
            : null;
    }
}
