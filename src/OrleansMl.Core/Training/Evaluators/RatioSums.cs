namespace OrleansMl.Core.Training.Evaluators;

/// <summary>
/// The mergeable sums of a ratio, to which each independent unit adds a numerator and a denominator. A mean has denominators of 1. Deviations
/// from the means take the place of sums of squares, which lose the variance of large values to rounding.
/// </summary>
/// <param name="Count">The number of units.</param>
/// <param name="Numerator">The sum of their numerators.</param>
/// <param name="Denominator">The sum of their denominators.</param>
/// <param name="NumeratorDeviations">The sum of the numerators' squared deviations from their mean.</param>
/// <param name="DenominatorDeviations">The same for the denominators.</param>
/// <param name="CrossDeviations">The sum of the products of both deviations.</param>
public readonly record struct RatioSums(
    long Count,
    double Numerator,
    double Denominator,
    double NumeratorDeviations = 0,
    double DenominatorDeviations = 0,
    double CrossDeviations = 0
)
{
    /// <summary>Returns the sums of both sets of units, by the pairwise update of Chan, Golub and LeVeque.</summary>
    public RatioSums Merge(RatioSums other)
    {
        if (Count == 0 || other.Count == 0)
            return Count == 0 ? other : this;

        var numeratorGap = (other.Numerator / other.Count) - (Numerator / Count);
        var denominatorGap = (other.Denominator / other.Count) - (Denominator / Count);
        var weight = (double)Count * other.Count / (Count + other.Count);
        return new(
            Count + other.Count,
            Numerator + other.Numerator,
            Denominator + other.Denominator,
            NumeratorDeviations
                + other.NumeratorDeviations
                + (numeratorGap * numeratorGap * weight),
            DenominatorDeviations
                + other.DenominatorDeviations
                + (denominatorGap * denominatorGap * weight),
            CrossDeviations + other.CrossDeviations + (numeratorGap * denominatorGap * weight)
        );
    }

    /// <summary>Returns the ratio, with its variance by the delta method; null without a denominator.</summary>
    public MetricEstimate? Estimate()
    {
        if (Denominator == 0)
            return null;

        var ratio = Numerator / Denominator;
        if (Count < 2)
            return new(ratio, null, Count);

        var residuals =
            NumeratorDeviations
            - (2 * ratio * CrossDeviations)
            + (ratio * ratio * DenominatorDeviations);
        return new(
            ratio,
            Math.Max(0, residuals) / (Denominator * Denominator) * Count / (Count - 1),
            Count
        );
    }

    /// <summary>Returns the derivative of the ratio with respect to the weight of one of its units; NaN if the unit added nothing.</summary>
    internal double InfluenceOf(RatioSums unit) =>
        unit.Count == 0
            ? double.NaN
            : (unit.Numerator - (Numerator / Denominator * unit.Denominator)) / Denominator;
}
