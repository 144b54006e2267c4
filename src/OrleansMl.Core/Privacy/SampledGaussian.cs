namespace OrleansMl.Core.Privacy;

/// <summary>
/// One round of the Poisson-sampled Gaussian mechanism, as a pair of distributions on a line: with the device
/// P = (1 − q)·N(0, z²) + q·N(1, z²), without it Q = N(0, z²) (Mironov, Talwar and Zhang 2019, arXiv 1908.10530).
/// </summary>
/// <param name="Noise">z, above 0.</param>
/// <param name="Rate">q, above 0 to 1.</param>
internal readonly record struct SampledGaussian(double Noise, double Rate)
{
    private const double Tails = 13;

    /// <summary>ln(P / Q) at a place.</summary>
    public double Loss(double x)
    {
        var exponent = (2 * x - 1) / (2 * Noise * Noise);
        // Neither form loses digits in its range.
        return Rate == 1 ? exponent
            : exponent > 1 ? exponent + Math.Log(Rate + (1 - Rate) * Math.Exp(-exponent))
            : Log1P(Rate * ExpM1(exponent));
    }

    /// <summary>
    /// Calls back for equally spaced places that hold all of Q·(P/Q)^<paramref name="power"/>, with Q's share of each. The sum over them of a
    /// smooth function is its integral to all digits (the trapezoidal rule for analytic functions on a line).
    /// </summary>
    /// <param name="power">Of the likelihood ratio.</param>
    /// <param name="places">How many at least.</param>
    /// <param name="visit">Takes the loss and ln of Q's share.</param>
    public void Visit(double power, int places, Action<double, double> visit)
    {
        var from = (power < 0 ? LowestPeak(power) : 0) - Tails * Noise;
        var to = Math.Max(1, power) + Tails * Noise;
        // A sixteenth of what bends: the bell, whose deviation is the noise; the loss, over the variance; and a negative power's narrower bell.
        var variance = Noise * Noise;
        var narrowest = 1 / Math.Sqrt((1 + Math.Max(0, -power) / (4 * variance)) / variance);
        var count = Math.Max(places, (int)((to - from) / (Math.Min(narrowest, variance) / 16)));
        var step = (to - from) / count;
        var share = Math.Log(step / (Noise * Math.Sqrt(2 * Math.PI)));
        for (var i = 0; i <= count; i++)
        {
            var x = from + i * step;
            visit(Loss(x), share - x * x / (2 * Noise * Noise));
        }
    }

    /// <summary>ln of the expectation under Q of (P/Q)^<paramref name="power"/>.</summary>
    public double LogMoment(double power)
    {
        if (Rate == 1)
            return power * (power - 1) / (2 * Noise * Noise);
        double largest = double.NegativeInfinity;
        double sum = 0;
        Visit(
            power,
            0,
            (loss, share) =>
            {
                var term = power * loss + share;
                if (term > largest)
                {
                    sum = sum * Math.Exp(largest - term) + 1;
                    largest = term;
                }
                else
                    sum += Math.Exp(term - largest);
            }
        );
        return largest + Math.Log(sum);
    }

    /// <summary>Where Q·(P/Q)^power is largest for a negative power: x = power · (the sampled part of P at x).</summary>
    private double LowestPeak(double power)
    {
        if (Rate == 1)
            return power;
        var (low, high) = (power, 0.0);
        for (var i = 0; i < 60; i++)
        {
            var middle = (low + high) / 2;
            var odds = Rate / (1 - Rate) * Math.Exp((2 * middle - 1) / (2 * Noise * Noise));
            if (middle < power * odds / (1 + odds))
                low = middle;
            else
                high = middle;
        }
        return low;
    }

    private static double Log1P(double x) =>
        Math.Abs(x) > 1e-4 ? Math.Log(1 + x) : x * (1 - x * (0.5 - x * (1.0 / 3 - x / 4)));

    private static double ExpM1(double x) =>
        Math.Abs(x) > 1e-4 ? Math.Exp(x) - 1 : x * (1 + x * (0.5 + x * (1.0 / 6 + x / 24)));
}
