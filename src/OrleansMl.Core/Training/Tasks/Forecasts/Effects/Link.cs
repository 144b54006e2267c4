using System.Runtime.InteropServices;

namespace OrleansMl.Core.Training.Tasks.Forecasts.Effects;

/// <summary>
/// The scale on which effects add up: the logarithm of a value plus an offset. A small offset makes effects factors, and a huge one makes
/// them amounts. In both cases, an effect of 0.01 is about 1% of the series' mean, so that series can share estimates.
/// </summary>
/// <param name="Rate">The change of the logarithm per unit of effect; 0 for a series of zeros.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct Link(double Offset, double Rate, bool IsMultiplicative)
{
    private const double SmallOffset = 0.02;
    private const double HugeOffset = 1_000;

    /// <summary>Dividing by a smaller factor, as for a closed day, can inflate a value without bound.</summary>
    private const double MinSafeFactor = 0.25;

    /// <param name="prefersFactors">Whether effects are factors, unless the series is intermittent or has negative values.</param>
    public static Link For(ReadOnlySpan<double> values, bool prefersFactors)
    {
        var mean = SeriesMath.MeanDistance(values, 0);
        var (min, max) = SeriesMath.Range(values);
        var isMultiplicative = prefersFactors && min >= 0 && !SeriesMath.IsIntermittent(values);

        // Among small counts, a 0 is no outlier.
        var offset = isMultiplicative
            ? (SmallOffset * mean) + (min == 0 ? Math.Min(1, mean) : 0)
            : HugeOffset * Math.Max(max, -min);
        return mean > 0 ? new(offset, mean / (mean + offset), isMultiplicative) : default;
    }

    public double[] Transform(ReadOnlySpan<double> values)
    {
        var result = new double[values.Length];
        for (var i = 0; i < result.Length; i++)
            result[i] = Math.Log(1 + (values[i] / Offset)) / Rate;
        return result;
    }

    public Adjustment ToAdjustment(double effect)
    {
        var factor = Math.Exp(Rate * effect);
        return new(factor, Offset * (factor - 1));
    }

    /// <summary>Returns the values without the effect of each position.</summary>
    public double[] Remove(ReadOnlySpan<double> values, Func<int, double> effectAt)
    {
        var max = SeriesMath.Range(values).Max;
        var result = new double[values.Length];
        for (var i = 0; i < result.Length; i++)
        {
            var (factor, shift) = ToAdjustment(effectAt(i));
            var value = (values[i] - shift) / factor;
            result[i] = factor < MinSafeFactor ? Math.Min(max, value) : value;
        }
        return result;
    }
}
