using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>(x − Shift) / Scale, fitted to a column's statistics. A constant column is uninformative and gets an infinite scale.</summary>
internal readonly record struct Scaling(double Shift, double Scale)
{
    public static Scaling Of(ColumnStatistics statistics, ScalingKind kind)
    {
        var range = (statistics.Maximum ?? 1) - (statistics.Minimum ?? 0);
        var (shift, scale) = kind switch
        {
            ScalingKind.Standardize => (statistics.Mean ?? 0, statistics.StandardDeviation ?? 1),
            ScalingKind.MinMax => (statistics.Minimum ?? 0, range),
            _ => (0.0, 1.0),
        };
        // Squares of very large values overflow where the values themselves don't.
        if (!double.IsFinite(scale))
            scale = range;
        return new Scaling(shift, range == 0 || scale <= 0 ? double.PositiveInfinity : scale);
    }

    public bool IsFinite => double.IsFinite(Shift) && !double.IsNaN(Scale);

    /// <summary>The scale for targets and pixels: 1 if the values are constant.</summary>
    public float FiniteScale =>
        (float)Scale is var single && float.IsFinite(single) && single > 0 ? single : 1;
}
