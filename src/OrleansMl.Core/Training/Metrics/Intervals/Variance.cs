using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Training.Metrics.Intervals;

/// <summary>An estimated variance and its degrees of freedom.</summary>
internal readonly record struct Variance(double Value, double Degrees)
{
    private const double Alpha = 0.05;
    private const double MaxDegrees = 100_000;

    /// <summary>Student's t for a two-sided 95% interval: 1.96 with many degrees of freedom, more with few.</summary>
    public double Critical
    {
        get
        {
            var degrees = Math.Clamp(Degrees, 1, MaxDegrees);
            return SpecialFunctions.Quantile(
                t => SpecialFunctions.TwoSidedStudent(t, degrees),
                Alpha
            );
        }
    }

    /// <summary>The half-width of a symmetric 95% interval.</summary>
    public double Margin => Critical * Math.Sqrt(Value);

    /// <summary>Estimates the variance of a metric from the summed influence of each independent cluster of rows. Returns null for fewer than two.</summary>
    public static Variance? OfClusters(IReadOnlyCollection<double> influences) =>
        influences.Count < 2
            ? null
            : new Variance(
                influences.Sum(sum => sum * sum) * influences.Count / (influences.Count - 1),
                influences.Count - 1
            );

    /// <summary>Returns the two-sided p-value of Student's t-test that an estimate with this variance is zero.</summary>
    public double PValueOf(double estimate)
    {
        var t = estimate / Math.Sqrt(Value);
        return double.IsNaN(t)
            ? 1
            : SpecialFunctions.TwoSidedStudent(t, Math.Clamp(Degrees, 1, MaxDegrees));
    }

    /// <summary>Adds an independent variance. The degrees of freedom combine as in Satterthwaite (1946).</summary>
    public Variance Plus(Variance other)
    {
        var sum = Value + other.Value;
        if (sum <= 0)
            return this;

        var own = Value / sum;
        var others = other.Value / sum;
        return new Variance(sum, 1 / ((own * own / Degrees) + (others * others / other.Degrees)));
    }

    /// <summary>Multiplies the variance.</summary>
    public Variance Times(double factor) => this with { Value = Value * factor };

    /// <summary>Estimates the variance of the mean of independent values; null for fewer than two.</summary>
    public static Variance? OfMean(IReadOnlyList<double> values)
    {
        if (values.Count < 2)
            return null;

        var mean = values.Average();
        return OfClusters([.. values.Select(value => (value - mean) / values.Count)]);
    }
}
