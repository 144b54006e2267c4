using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Monitoring;

/// <summary>Counts one input's or output's values. Not thread-safe.</summary>
internal sealed class FeatureCounter(FeatureProfile profile)
{
    private readonly long[] _bins = new long[profile.BinCount];
    private long _count;
    private long _missing;
    private double _sum;
    private double _squares;

    // Sums of the distances from the first value keep the variance of large values, without a division per value.
    private double _origin;
    private double _distances;
    private double _squaredDistances;
    private double _minimum = double.PositiveInfinity;
    private double _maximum = double.NegativeInfinity;

    public void AddMissing() => _missing++;

    public void Add(double value)
    {
        if (_count++ == 0)
            _origin = value;
        var distance = value - _origin;
        _distances += distance;
        _squaredDistances += distance * distance;
        _sum += value;
        _squares += value * value;
        if (value < _minimum)
            _minimum = value;
        if (value > _maximum)
            _maximum = value;
        if (_bins.Length > 0)
            _bins[profile.BinOf(value)]++;
    }

    public void Add(string category)
    {
        _count++;
        _bins[profile.BinOf(category)]++;
    }

    public FeatureCounts ToCounts() =>
        new()
        {
            Bins = [.. _bins],
            Count = _count,
            Missing = _missing,
            Sum = _sum,
            SquaredSum = _squares,
            SquaredDeviations = SampleSummary
                .OfSums(_count, _distances, _squaredDistances)
                .SquaredDeviations,
            Minimum = _count > 0 && !profile.IsCategory ? _minimum : null,
            Maximum = _count > 0 && !profile.IsCategory ? _maximum : null,
        };
}
