using System.Collections.Immutable;

namespace OrleansMl.Core.Privacy;

/// <summary>
/// Rényi differential privacy: divergences of the sampled Gaussian mechanism (arXiv 1908.10530) add up over rounds, at each of a set of orders; the
/// best order gives ε (Canonne, Kamath and Steinke 2020, arXiv 2004.00010, proposition 12).
/// </summary>
public sealed class RdpAccountant : IPrivacyAccountant
{
    private static readonly double[] Orders =
    [
        .. Enumerable.Range(1, 99).Select(i => 1 + i / 10.0),
        .. Enumerable.Range(12, 52),
        128,
        256,
        512,
        1_024,
    ];

    private readonly ImmutableList<(SampledGaussian Round, long Steps)> _rounds;

    private RdpAccountant(ImmutableList<(SampledGaussian, long)> rounds) => _rounds = rounds;

    /// <summary>No rounds yet.</summary>
    public static RdpAccountant Empty { get; } = new([]);

    /// <inheritdoc/>
    public IPrivacyAccountant Add(double noise, double rate, long steps)
    {
        PrivacyAccountants.Check(noise, rate, steps);
        return steps == 0 ? this : new(_rounds.Add((new SampledGaussian(noise, rate), steps)));
    }

    /// <inheritdoc/>
    public double Epsilon(double delta)
    {
        PrivacyAccountants.CheckDelta(delta);
        if (_rounds.IsEmpty)
            return 0;
        if (_rounds.Exists(each => each.Round.Noise == 0))
            return double.PositiveInfinity;

        var leastOffset = Orders.Min(order => ToEpsilon(0, order));
        var min = double.PositiveInfinity;
        foreach (var order in Orders)
        {
            var sum = SumDivergences(order);
            min = Math.Min(min, ToEpsilon(sum, order));

            // Divergences grow with the order, so no higher order can be better. Those would take the longest to compute.
            if (sum + leastOffset > min)
                break;
        }
        return Math.Max(0, min);

        double ToEpsilon(double sum, double order) =>
            sum + Math.Log(1 - 1 / order) - Math.Log(delta * order) / (order - 1);
    }

    private double SumDivergences(double order)
    {
        SampledGaussian? last = null;
        double sum = 0,
            divergence = 0;
        foreach (var (round, steps) in _rounds)
        {
            // Most rounds have the same parameters as the previous one.
            if (round != last)
            {
                last = round;
                divergence = round.LogMoment(order) / (order - 1);
            }
            sum += steps * divergence;
        }
        return sum;
    }
}
