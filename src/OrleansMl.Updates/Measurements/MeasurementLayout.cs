using OrleansMl.Contracts.Federated;

namespace OrleansMl.Updates.Measurements;

/// <summary>The positions of a measurement's sums. One example adds at most 1 to each, which bounds a device's influence.</summary>
public static class MeasurementLayout
{
    /// <summary>The number of examples.</summary>
    public const int Examples = 0;

    /// <summary>1 if the device has more examples than it may count.</summary>
    public const int Capped = 1;

    /// <summary>The squared number of examples, times <see cref="ProductScale"/>.</summary>
    public const int ExamplesSquared = 2;

    /// <summary>The position of the first column's or model's sums.</summary>
    public const int Header = 3;

    /// <summary>In a column: the examples without a value.</summary>
    public const int Missing = 0;

    /// <summary>In a column: the values of another type or category.</summary>
    public const int Other = 1;

    /// <summary>In a category: the first value's count.</summary>
    public const int Values = 2;

    /// <summary>In a number: the start of its moments, which are the values out of range, the sum and the sum of squares.</summary>
    public const int Moments = 2;

    /// <summary>In a number: the first bin.</summary>
    public const int Histogram = 5;

    /// <summary>In a model: the sum of the scores, which are 1 for a correct class, or the absolute error.</summary>
    public const int Score = 0;

    /// <summary>In a model: the sum of the losses, which are the log loss or the squared error.</summary>
    public const int Loss = 1;

    /// <summary>In a model: the sum of the squared losses.</summary>
    public const int LossSquares = 2;

    /// <summary>In a model: the square of the device's <see cref="Score"/>, times <see cref="ProductScale"/>.</summary>
    public const int ScoreSquared = 3;

    /// <summary>In a model: the device's <see cref="Score"/> times its examples, times <see cref="ProductScale"/>.</summary>
    public const int ScoreByExamples = 4;

    /// <summary>In a model: the confusion matrix and the score histograms, or a numeric target's moments.</summary>
    public const int Outcomes = 5;

    /// <summary>Keeps rounding errors from triggering the clipping.</summary>
    private const double RoundingMargin = 1.0001;

    /// <summary>Returns the factor that keeps a product of two sums below a quarter of the example limit.</summary>
    public static double ProductScale(int maxExamples) => 0.25 / maxExamples;

    /// <summary>Returns the number of sums of a column whose bins are set.</summary>
    public static int LengthOf(StatisticsColumn column) =>
        column.Min is null ? Values + column.Values.Count : Histogram + column.Bins!.Value;

    /// <summary>Returns the number of sums of one model.</summary>
    public static int LengthOf(DeviceScoring scoring) =>
        Outcomes
        + (
            scoring.Classes.Count is > 0 and var classes
                ? (classes * classes) + (2 * scoring.Bins)
                : 3
        );

    /// <summary>Returns the largest Euclidean norm that a device's sums can have.</summary>
    public static double MaxNorm(DeviceMeasurement measurement)
    {
        const double Product = 1.0 / 16;
        var squares =
            1 + Product + (measurement.Columns?.Sum(column => column.Min is null ? 1 : 4) ?? 0);
        if (measurement.Scoring is { } scoring)
        {
            var outcomes = scoring.Classes.Count switch
            {
                0 => 3,
                2 => 2,
                _ => 1,
            };
            var model = 3 + (2 * Product) + outcomes;
            squares += scoring.Compared is null ? model : (2 * model) + 1;
        }

        // Only the header and a number's moments can be smaller than their indicators.
        if (measurement.Indicators > 0)
            squares *= 4;

        return RoundingMargin
            * Math.Sqrt((squares * measurement.MaxExamples * measurement.MaxExamples) + 1);
    }
}
