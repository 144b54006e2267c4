namespace OrleansMl.Core.Comparisons;

/// <summary>The variance of weighted values, by West's one-pass update.</summary>
/// <remarks>
/// This generalizes Welford's algorithm: each value moves the mean by its share of the total weight, and adds the product of its distances from
/// the old and the new mean. Subtracting the squared mean from the mean square instead would cancel most digits when the mean is large.
/// </remarks>
internal readonly record struct WeightedVariance(double Weight, double Mean, double Deviations)
{
    /// <summary>The weighted mean of the squared deviations; NaN without values.</summary>
    public double Value => Deviations / Weight;

    public WeightedVariance Add(double value, double weight)
    {
        var total = Weight + weight;
        var mean = Mean + ((value - Mean) * (weight / total));
        return new(total, mean, Deviations + (weight * (value - Mean) * (value - mean)));
    }
}
