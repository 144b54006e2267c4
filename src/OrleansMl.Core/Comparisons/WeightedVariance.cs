namespace OrleansMl.Core.Comparisons;

/// <summary>The variance of weighted values, by West's one-pass update.</summary>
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
