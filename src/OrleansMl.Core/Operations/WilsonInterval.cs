using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Operations;

/// <summary>The score interval of Wilson (1927) for a proportion. Its width stays positive at proportions of 0 and 1.</summary>
internal static class WilsonInterval
{
    private const double Critical95 = 1.959963984540054;

    /// <summary>Computes the interval.</summary>
    /// <param name="proportion">The observed proportion, from 0 to 1.</param>
    /// <param name="count">The number of independent observations; greater than 0.</param>
    /// <param name="critical">The two-sided critical value. The default gives a 95% interval.</param>
    public static ConfidenceInterval Of(
        double proportion,
        double count,
        double critical = Critical95
    )
    {
        var k = critical * critical / count;
        var center = (proportion + (k / 2)) / (1 + k);
        var margin = Math.Sqrt((k * proportion * (1 - proportion)) + (k * k / 4)) / (1 + k);

        // Rounding must not move a bound past the proportion.
        return new ConfidenceInterval
        {
            Low = Math.Clamp(center - margin, 0, proportion),
            High = Math.Max(proportion, Math.Min(center + margin, 1)),
        };
    }
}
