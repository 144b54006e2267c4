namespace OrleansMl.Contracts.Serving.Retraining;

/// <summary>What held-out rows and recent outcomes have shown about the errors of a model's predictions.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.Calibration")]
public sealed record Calibration
{
    // A probability of zero has no logarithm.
    private const double MinProbability = 1e-12;

    /// <summary>When it was computed.</summary>
    [Id(0)]
    public DateTimeOffset At { get; init; }

    /// <summary>The intervals of a regression in ascending order of their predictions; empty if there are none.</summary>
    [Id(1)]
    public IReadOnlyList<IntervalRange> Ranges
    {
        get => field ?? Array.Empty<IntervalRange>();
        init;
    }

    /// <summary>Whether no outcome was negative, so that no interval reaches below zero.</summary>
    [Id(2)]
    public bool IsNonNegative { get; init; }

    /// <summary>The factor of a classifier's log-probabilities.</summary>
    [Id(3)]
    public double Slope { get; init; } = 1;

    /// <summary>What is then added to each class's log-probability; null if probabilities are not calibrated.</summary>
    [Id(4)]
    public IReadOnlyDictionary<string, double>? Offsets { get; init; }

    /// <summary>Returns the interval around a predicted number; null if there are no intervals.</summary>
    public (double Lower, double Upper)? IntervalOf(double prediction)
    {
        if (Ranges.Count == 0)
            return null;

        var range = Ranges.LastOrDefault(each => each.From <= prediction) ?? Ranges[0];
        var lower = prediction - range.Below;
        var upper = prediction + range.Above;
        return IsNonNegative ? (Math.Max(lower, 0), Math.Max(upper, 0)) : (lower, upper);
    }

    /// <summary>Returns calibrated probabilities, which sum to 1.</summary>
    /// <param name="classes">The model's class labels.</param>
    /// <param name="probabilities">The model's probability of each of them.</param>
    public double[] Apply(IReadOnlyList<string> classes, IReadOnlyList<double> probabilities)
    {
        ArgumentNullException.ThrowIfNull(classes);
        ArgumentNullException.ThrowIfNull(probabilities);
        var weights = new double[classes.Count];
        for (var i = 0; i < weights.Length; i++)
        {
            var offset = Offsets?.GetValueOrDefault(classes[i]) ?? 0;
            weights[i] = Math.Exp(
                (Slope * Math.Log(Math.Max(probabilities[i], MinProbability))) + offset
            );
        }

        var sum = weights.Sum();
        return Array.ConvertAll(weights, weight => weight / sum);
    }
}
