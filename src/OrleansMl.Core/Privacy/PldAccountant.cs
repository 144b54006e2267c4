using System.Collections.Immutable;

namespace OrleansMl.Core.Privacy;

/// <summary>
/// Accounts with privacy loss distributions: the total loss is a sum of independent losses, whose distribution is computed by FFT (Koskela et
/// al. 2020, arXiv 2006.07134; Gopi, Lee and Wutschitz 2021, arXiv 2106.02848). The discretization never underestimates δ for any ε (Doroshenko
/// et al. 2022, arXiv 2207.04380). Tight to a few parts per thousand of the mechanism's ε.
/// </summary>
public sealed class PldAccountant : IPrivacyAccountant
{
    /// <summary>Below this δ, the rounding errors of the Fourier transform would matter.</summary>
    internal const double MinDelta = 1e-11;

    private readonly ImmutableList<(SampledGaussian Round, long Steps)> _rounds;

    private PldAccountant(ImmutableList<(SampledGaussian, long)> rounds) => _rounds = rounds;

    /// <summary>No rounds yet.</summary>
    public static PldAccountant Empty { get; } = new([]);

    /// <inheritdoc/>
    public IPrivacyAccountant Add(double noise, double rate, long steps)
    {
        PrivacyAccountants.Check(noise, rate, steps);
        var round = new SampledGaussian(noise, rate);
        var place = _rounds.FindIndex(before => before.Round == round);
        return steps == 0 ? this
            : place < 0 ? new PldAccountant(_rounds.Add((round, steps)))
            : new PldAccountant(_rounds.SetItem(place, (round, _rounds[place].Steps + steps)));
    }

    /// <inheritdoc/>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="delta"/> is below 1e-11, where FFT rounding errors matter. <see cref="RdpAccountant"/> has no such limit.</exception>
    public double Epsilon(double delta)
    {
        PrivacyAccountants.CheckDelta(delta);
        ArgumentOutOfRangeException.ThrowIfLessThan(delta, MinDelta);
        if (_rounds.IsEmpty)
            return 0;
        if (_rounds.Any(round => round.Round.Noise == 0))
            return double.PositiveInfinity;
        // Adding and removing a device are separate cases; take the worse.
        return Math.Max(
            new PrivacyLossSum(_rounds, added: false, delta).Epsilon(),
            new PrivacyLossSum(_rounds, added: true, delta).Epsilon()
        );
    }
}
