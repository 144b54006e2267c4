using System.Numerics;
using System.Runtime.CompilerServices;

namespace OrleansMl.Core.Privacy;

/// <summary>The distribution of the total privacy loss, on a grid just wide enough for one δ. Truncated mass counts as infinite loss.</summary>
internal sealed class PrivacyLossSum
{
    private const int Grid = 1 << 17;
    private const int Places = 40_000;

    /// <summary>The fraction of δ that each end of the grid may truncate.</summary>
    private const double CutOff = 1e-3;

    /// <summary>A Fourier coefficient below this is far smaller than the transform's rounding errors.</summary>
    private const double Negligible = 1e-30;

    private static readonly FourierTransform Fourier = new(Grid);

    private readonly IReadOnlyList<(SampledGaussian Round, long Steps)> _rounds;
    private readonly bool _added;
    private readonly double _delta;

    /// <param name="rounds">The rounds, all with nonzero noise.</param>
    /// <param name="added">Whether the loss compares the distribution without the device against the one with it.</param>
    /// <param name="delta">The target δ.</param>
    public PrivacyLossSum(
        IReadOnlyList<(SampledGaussian Round, long Steps)> rounds,
        bool added,
        double delta
    )
    {
        _rounds = rounds;
        _added = added;
        _delta = delta;
    }

    /// <summary>The ε at which δ is reached.</summary>
    public double Epsilon()
    {
        var least = -Bound(-1);
        var most = Bound(1);
        var step = (most - least) / Grid;
        var real = new double[Grid];
        var imaginary = new double[Grid];
        Array.Fill(real, 1);
        var lost = 2 * CutOff * _delta;
        foreach (var (round, steps) in _rounds)
        {
            var (losses, cut) = Discretize(round, step);
            lost += steps * cut;
            Compose(real, imaginary, losses, steps);
        }
        Fourier.InverseUnscaled(real, imaginary);
        // From the largest loss down: δ(ε) = Σ P(loss) · (1 − e^(ε − loss)) over the losses above ε.
        var above = lost;
        // Σ P(larger loss) · e^(loss − larger loss). It is kept relative to the current loss, because e^loss overflows above 709.
        double discounted = 0;
        var discount = Math.Exp(-step);
        var first = (long)Math.Floor(least / step);
        for (var i = first + Grid - 1; i >= first; i--)
        {
            var loss = i * step;
            discounted *= discount;
            if (above - discounted >= _delta)
                return Math.Max(0, loss + Math.Log((above - _delta) / discounted));
            var probability = real[Wrap(i)] / Grid;
            above += probability;
            discounted += probability;
        }
        return 0;
    }

    /// <summary>Multiplies a spectrum by that of the sum of <paramref name="steps"/> losses. Overwrites <paramref name="losses"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Compose(double[] real, double[] imaginary, double[] losses, long steps)
    {
        var sines = new double[Grid];
        Fourier.Forward(losses, sines);

        // The spectrum of real values is symmetric, so half of the powers suffice.
        var minSquare = Math.Pow(Negligible, 2.0 / steps);
        for (var i = 0; i <= Grid / 2; i++)
        {
            var product =
                (losses[i] * losses[i]) + (sines[i] * sines[i]) < minSquare
                    ? Complex.Zero
                    : new Complex(real[i], imaginary[i])
                        * Power(new Complex(losses[i], sines[i]), steps);
            real[Wrap(-i)] = product.Real;
            imaginary[Wrap(-i)] = -product.Imaginary;
            real[i] = product.Real;
            imaginary[i] = product.Imaginary;
        }
    }

    /// <summary>
    /// Discretizes one round's loss and returns the probability mass beyond the grid. Mass between two grid points is split so that its
    /// probability is preserved under both distributions, which can only increase δ.
    /// </summary>
    private (double[] Losses, double Cut) Discretize(SampledGaussian round, double step)
    {
        var losses = new double[Grid];
        var width = Math.Exp(step) - 1;
        double cut = 0;
        round.Visit(_added ? 0 : 1, Places, (ratio, share) =>
        {
            var probability = Math.Exp(_added ? share : share + ratio);
            var loss = _added ? -ratio : ratio;
            var place = Math.Floor(loss / step);
            if (Math.Abs(place) >= Grid - 1)
            {
                cut += probability;
                return;
            }
            var upper =
                Math.Exp((place + 1) * step - loss) * (Math.Exp(loss - place * step) - 1) / width;
            losses[Wrap((long)place)] += (1 - upper) * probability;
            losses[Wrap((long)place + 1)] += upper * probability;
        });
        return (losses, cut);
    }

    /// <summary>Returns the tightest Chernoff bound that the total loss times <paramref name="sign"/> exceeds with at most the truncation probability.</summary>
    private double Bound(int sign)
    {
        var allowed = Math.Log(_delta * CutOff);
        double At(double factor) => (LogMoment(sign * factor) - allowed) / factor;
        // Start near the inverse of the loss's standard deviation and move while the bound improves; it has a single optimum.
        var factor = 1 / Math.Sqrt(Math.Max(1e-300, LogMoment(1e-3) + LogMoment(-1e-3)) * 1e6);
        var best = At(factor);
        foreach (var move in new[] { 0.7, 1.4 })
        {
            for (var next = factor * move; ; next *= move)
            {
                var bound = At(next);
                if (!(bound < best - 1e-3 * Math.Abs(bound)))
                    break;
                best = bound;
            }
        }
        return best;
    }

    /// <summary>ln of the expectation of e^(factor · loss).</summary>
    private double LogMoment(double factor) =>
        _rounds.Sum(round => round.Steps * round.Round.LogMoment(_added ? -factor : factor + 1));

    private static int Wrap(long place) => (int)(place & (Grid - 1));

    private static Complex Power(Complex value, long exponent) =>
        Complex.FromPolarCoordinates(
            Math.Exp(exponent * Math.Log(value.Magnitude)),
            exponent * value.Phase
        );
}
