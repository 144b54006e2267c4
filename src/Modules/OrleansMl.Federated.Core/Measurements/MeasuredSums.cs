using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Training;
using OrleansMl.Updates.Measurements;

namespace OrleansMl.Federated.Core.Measurements;

/// <summary>The total of a round's measurements.</summary>
/// <param name="Plan">The layout of <paramref name="Values"/>.</param>
/// <param name="Devices">The number of devices that contributed.</param>
/// <param name="Noise">The standard deviation of the privacy noise in each sum, or 0.</param>
public sealed record MeasuredSums(
    DeviceMeasurement Plan,
    double[] Values,
    int Devices,
    double Noise
)
{
    /// <summary>The normal distribution's quantile for a 95% interval.</summary>
    internal const double Z = 1.96;

    private const int MinSignalToNoise = 10;

    /// <summary>The step to which each device's sums are rounded.</summary>
    public double Resolution { get; init; }

    public double Examples => Values[MeasurementLayout.Examples];

    /// <summary>Whether the privacy noise is too large for the sums to be meaningful.</summary>
    internal bool IsSwamped => Examples < MinSignalToNoise * Noise;

    /// <summary>The mean over the examples of their device's examples. Its sum is coarse, so it is at least the plain mean.</summary>
    internal double ExamplesPerDevice =>
        Math.Max(
            Examples / Devices,
            Values[MeasurementLayout.ExamplesSquared]
                / MeasurementLayout.ProductScale(Plan.MaxExamples)
                / Examples
        );

    internal static ConfidenceInterval Interval(
        double value,
        double margin,
        double min,
        double max
    ) =>
        new()
        {
            Low = Math.Clamp(value - margin, min, max),
            High = Math.Clamp(value + margin, min, max),
        };

    /// <summary>Checks whether a count is too large to be explained by the noise.</summary>
    internal bool IsEvident(double count) => count > 0.5 + (3 * Noise);

    /// <summary>Returns the notes that apply to every kind of measurement.</summary>
    /// <param name="section">The section of the job's definition that has the example limit.</param>
    internal IEnumerable<string> FindNotes(string section)
    {
        if (Noise > 0)
            yield return $"Each device counted at most {Plan.MaxExamples:N0} of its examples ({section}.max_examples), and each count has noise of ±{Z * Noise:N0}.";
        else if (Values[MeasurementLayout.Capped] is > 0.5 and var capped)
            yield return $"{capped:N0} of {Devices:N0} devices have more than {Plan.MaxExamples:N0} examples ({section}.max_examples), and counted only that many.";

        if (IsSwamped)
            yield return $"The privacy noise is too large for the {section} to be meaningful. Raise cohort.size or privacy.epsilon, or lower {section}.max_examples to what a typical device has.";
    }
}
