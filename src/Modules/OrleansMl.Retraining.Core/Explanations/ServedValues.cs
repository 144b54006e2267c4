using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Retraining.Core.Explanations;

/// <summary>Restores what a caller got from a stored prediction.</summary>
public static class ServedValues
{
    // Another batch size or CPU changes the last digits of a 32-bit result.
    private const double Tolerance = 1e-4;

    public static ServedValue Of(PredictedValue value) =>
        new()
        {
            Label = value.Label,
            Probabilities = value.Probabilities?.ToDictionary(),
            Number = value.Number,
            Lower = value.Lower,
            Upper = value.Upper,
        };

    /// <summary>Applies a calibration as the predictor of <c>AddModel</c> does; null if it has no effect on such a value.</summary>
    /// <param name="hasThreshold">Whether a threshold chose the class, which then stays.</param>
    public static ServedValue? Calibrate(
        ServedValue value,
        Calibration calibration,
        bool hasThreshold
    )
    {
        if (value.Number is { } number && calibration.IntervalOf(number) is var (lower, upper))
            return value with { Lower = lower, Upper = upper };
        if (value.Probabilities is not { } own || calibration.Offsets is null)
            return null;

        var probabilities = own
            .Keys.Zip(calibration.Apply([.. own.Keys], [.. own.Values]))
            .ToDictionary();
        return value with
        {
            Label = hasThreshold ? value.Label : probabilities.MaxBy(each => each.Value).Key,
            Probabilities = probabilities,
        };
    }

    /// <summary>Checks whether a repeated prediction equals the stored one, apart from rounding.</summary>
    public static bool AreSame(PredictedValue stored, PredictedValue repeated) =>
        (stored.Number ?? stored.Confidence, repeated.Number ?? repeated.Confidence)
            is ({ } one, { } other)
            ? stored.Label == repeated.Label
                && Math.Abs(one - other) <= Tolerance * Math.Max(1, Math.Abs(one))
            : stored.Label == repeated.Label;
}
