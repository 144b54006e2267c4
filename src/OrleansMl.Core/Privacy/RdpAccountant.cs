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

    private readonly double[] _sums;

    // Cached, since most rounds have the same parameters as the previous one.
    private readonly SampledGaussian? _last;
    private readonly double[] _lastDivergences;

    private RdpAccountant(double[] sums, SampledGaussian? last, double[] lastDivergences) =>
        (_sums, _last, _lastDivergences) = (sums, last, lastDivergences);

    /// <summary>No rounds yet.</summary>
    public static RdpAccountant Empty { get; } = new(new double[Orders.Length], null, []);

    /// <inheritdoc/>
    public IPrivacyAccountant Add(double noise, double rate, long steps) =>
        AddMixture(noise, rate, steps, unamplified: 0);

    /// <summary>
    /// Adds steps that each have a sampling rate of 1 with probability <paramref name="unamplified"/>. The moments of a mixture are
    /// at most the weighted mean of its components' moments, because they are jointly convex.
    /// </summary>
    internal RdpAccountant AddMixture(double noise, double rate, long steps, double unamplified)
    {
        PrivacyAccountants.Check(noise, rate, steps);
        if (steps == 0)
            return this;
        var round = new SampledGaussian(noise, rate);
        var divergences =
            round == _last ? _lastDivergences
            : noise == 0 ? [.. Orders.Select(_ => double.PositiveInfinity)]
            : [.. Orders.Select(order => round.LogMoment(order) / (order - 1))];
        var mixed = unamplified > 0 && noise > 0 ? Orders.Zip(divergences, Mix) : divergences;
        return new RdpAccountant(
            [.. _sums.Zip(mixed, (sum, divergence) => sum + steps * divergence)],
            round,
            divergences
        );

        double Mix(double order, double divergence)
        {
            var sampled = Math.Log(1 - unamplified) + (divergence * (order - 1));
            var full = Math.Log(unamplified) + (order * (order - 1) / (2 * noise * noise));
            var larger = Math.Max(sampled, full);
            var sum = Math.Exp(sampled - larger) + Math.Exp(full - larger);
            return (larger + Math.Log(sum)) / (order - 1);
        }
    }

    /// <inheritdoc/>
    public double Epsilon(double delta)
    {
        PrivacyAccountants.CheckDelta(delta);
        if (_last is null)
            return 0;
        var min = double.PositiveInfinity;
        for (var i = 0; i < Orders.Length; i++)
        {
            var order = Orders[i];
            min = Math.Min(
                min,
                _sums[i] + Math.Log(1 - 1 / order) - Math.Log(delta * order) / (order - 1)
            );
        }
        return Math.Max(0, min);
    }
}
