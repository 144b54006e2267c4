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

    /// <summary>Computes ln(P / Q) at a point.</summary>
    public double Loss(double x)
    {
        var exponent = (2 * x - 1) / (2 * Noise * Noise);
        // Each form is numerically stable in its range.
        return Rate == 1 ? exponent
            : exponent > 1 ? exponent + Math.Log(Rate + (1 - Rate) * Math.Exp(-exponent))
            : Log1P(Rate * ExpM1(exponent));
    }

    /// <summary>
    /// Visits equally spaced points that cover the mass of Q·(P/Q)^<paramref name="power"/>, with Q's mass at each. Summing a smooth function
    /// over them gives its integral to full precision (the trapezoidal rule for analytic functions on the real line).
    /// </summary>
    /// <param name="power">The exponent of the likelihood ratio.</param>
    /// <param name="places">The minimum number of points.</param>
    /// <param name="visit">Receives the loss and the log of Q's mass.</param>
    public void Visit(double power, int places, Action<double, double> visit)
    {
        var from = (power < 0 ? LowestPeak(power) : 0) - Tails * Noise;
        var to = Math.Max(1, power) + Tails * Noise;
        // Step by a sixteenth of the smallest length scale: the Gaussian's (the noise), the loss's (the variance), or a negative power's
        // narrower Gaussian.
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
        Visit(power, 0, (loss, share) =>
        {
            var term = power * loss + share;
            if (term > largest)
            {
                sum = sum * Math.Exp(largest - term) + 1;
                largest = term;
            }
            else
                sum += Math.Exp(term - largest);
        });
        return largest + Math.Log(sum);
    }

    /// <summary>Finds the peak of Q·(P/Q)^power for a negative power: x = power · (the sampled component's fraction of P at x).</summary>
    private double LowestPeak(double power)
    {
        if (Rate == 1)
            return power;
        var low = power;
        var high = 0.0;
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
