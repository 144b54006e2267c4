using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Core.Measurements;

/// <summary>
/// Estimates quantiles from a histogram. Values fill an inner bin evenly. The outer bins can reach far beyond the values, to the ends of a
/// generous range, so their density decays exponentially.
/// </summary>
internal sealed class BinnedQuantiles
{
    /// <summary>A mean this many standard deviations from the median shows which tail is the long one.</summary>
    private const double MinSkew = 0.1;

    private readonly List<FederatedBin> _bins;
    private readonly double _total;
    private readonly double _lowDecay;
    private readonly double _highDecay;

    /// <param name="bins">At least one must have values.</param>
    /// <param name="moments">The exact mean and standard deviation, or null.</param>
    public BinnedQuantiles(IEnumerable<FederatedBin> bins, (double Mean, double Deviation)? moments)
    {
        _bins = [.. bins.Where(bin => bin.Count > 0)];
        _total = _bins.Sum(bin => bin.Count);
        if (_bins is [var only])
        {
            var center = Math.Clamp(moments?.Mean ?? (only.Min + only.Max) / 2, only.Min, only.Max);
            var half = only with { Count = only.Count / 2 };
            _bins = [half with { Max = center }, half with { Min = center }];
        }

        _lowDecay = _highDecay = moments?.Deviation / Math.Sqrt(2) ?? double.PositiveInfinity;
        if (_bins.Count > 2)
        {
            _lowDecay = Math.Min(_lowDecay, FindDecay(_bins[0], _bins[1]));
            _highDecay = Math.Min(_highDecay, FindDecay(_bins[^1], _bins[^2]));
        }

        // The short tail of a skewed column is usually that of an amount, which ends at 0.
        if (moments is not var (mean, deviation))
            return;
        var skew = mean - Find(0.5);
        if (skew > MinSkew * deviation && _bins[0] is { Min: < 0, Max: > 0 })
            _bins[0] = _bins[0] with { Min = 0 };
        if (-skew > MinSkew * deviation && _bins[^1] is { Min: < 0, Max: > 0 })
            _bins[^1] = _bins[^1] with { Max = 0 };
    }

    /// <summary>Uses a column's moments unless noise makes them unreliable.</summary>
    public static BinnedQuantiles Of(FederatedColumn column, bool isNoisy) =>
        new(
            column.Histogram,
            isNoisy ? null : (column.Mean!.Value, column.StandardDeviation!.Value)
        );

    /// <summary>Returns the value below which a fraction of the values lie. The fraction is above 0 and below 1.</summary>
    public double Find(double fraction)
    {
        var rank = fraction * _total;
        var index = 0;
        while (index < _bins.Count - 1 && rank > _bins[index].Count)
            rank -= _bins[index++].Count;

        var bin = _bins[index];
        var within = Math.Clamp(rank / bin.Count, 0, 1);
        var width = bin.Max - bin.Min;
        if (index == 0)
            return bin.Max - FindDistance(1 - within, width, _lowDecay);
        return bin.Min
            + (index == _bins.Count - 1 ? FindDistance(within, width, _highDecay) : within * width);
    }

    /// <summary>Returns the decay at which a tail begins with half of its neighbor's density.</summary>
    private static double FindDecay(FederatedBin tail, FederatedBin neighbor) =>
        2 * tail.Count / neighbor.Count * (neighbor.Max - neighbor.Min);

    /// <summary>Returns a quantile of the exponential distribution that is cut off at a width.</summary>
    private static double FindDistance(double fraction, double width, double decay)
    {
        if (decay == 0)
            return 0;
        var mass = 1 - Math.Exp(-width / decay);
        return mass < 1e-6
            ? fraction * width
            : Math.Min(width, -decay * Math.Log(1 - (fraction * mass)));
    }
}
