using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Updates.Noise;

namespace OrleansMl.Federated.Aggregation;

/// <summary>
/// Adds DP-FTRL's noise to a round's sums: new noise, less a decaying part of the earlier rounds' noise. The buffers that remember the
/// earlier noise are stored with the strategy's state, and are as secret as the exact sums.
/// </summary>
/// <param name="Deviation">The standard deviation of the new noise, in units of the sums after <paramref name="ExtraBits"/>.</param>
/// <param name="ExtraBits">The fractional bits to add to coarse sums, so that rounding the earlier noise barely raises the sensitivity.</param>
public sealed record CorrelatedSumNoise(NoiseCorrelation Matrix, double Deviation, int ExtraBits)
{
    public IReadOnlyList<StrategySlot> Buffers { get; } =
    [.. Matrix.Decays.Select(static (_, i) => new StrategySlot($"noise{i}"))];

    /// <param name="sums">A window of the sums, which gains <see cref="ExtraBits"/>.</param>
    /// <param name="buffers">That window of each buffer. They are relative to <see cref="Deviation"/>, so the clipping norm may change.</param>
    public void Add(Span<long> sums, Span<double> buffers)
    {
        var noise = new long[sums.Length];
        new DiscreteGaussian().Add(noise, Deviation);

        double[] scales = [.. Matrix.Scales],
            decays = [.. Matrix.Decays];
        for (var i = 0; i < sums.Length; i++)
        {
            var earlier = 0.0;
            for (var buffer = 0; buffer < scales.Length; buffer++)
                earlier += scales[buffer] * buffers[(buffer * sums.Length) + i];

            // A fraction in the result would reveal the earlier noise (Mironov 2012).
            var added = noise[i] - (long)Math.Round(earlier * Deviation);
            sums[i] = (sums[i] << ExtraBits) + added;

            for (var buffer = 0; buffer < decays.Length; buffer++)
            {
                ref var stored = ref buffers[(buffer * sums.Length) + i];
                stored = (decays[buffer] * stored) + (added / Deviation);
            }
        }
    }
}
