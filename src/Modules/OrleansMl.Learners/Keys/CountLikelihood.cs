namespace OrleansMl.Learners.Keys;

/// <summary>
/// The quasi-likelihood of a count or amount under the log link. Its variance is that of a negative binomial distribution: proportional to
/// the mean below a typical value, and to its square above. An event with that mean has the weight 1, whatever the unit.
/// </summary>
internal readonly record struct CountLikelihood(double Typical)
{
    private const int MaxSteps = 30;
    private const double Precision = 1e-6;

    /// <summary>The fraction of the typical value that keeps the logarithm of 0 finite.</summary>
    private const double Padding = 0.1;

    public double Weight(double mean) => 2 * mean / (mean + Typical);

    private double Gradient(double actual, double mean) => 2 * (actual - mean) / (mean + Typical);

    public double LogRatio(double actual, double mean) =>
        Math.Log((actual + (Padding * Typical)) / (mean + (Padding * Typical)));

    /// <summary>Returns the size of the deviance residual, which is about normal even for small counts.</summary>
    public double Residual(double actual, double mean)
    {
        var own = actual > 0 ? actual * Math.Log(actual / mean) : 0;
        var padded = (actual + Typical) * Math.Log((actual + Typical) / (mean + Typical));
        return 2 * Math.Sqrt(Math.Max(0, own - padded) / Typical);
    }

    /// <summary>Returns the precision and the gradient of the Gaussian observation with the same effect (Laplace's approximation).</summary>
    /// <param name="uncertainty">The variance of the mean's logarithm before the event, in units of the noise.</param>
    public (double Curvature, double Gradient) Match(double actual, double mean, double uncertainty)
    {
        var shift = FindShift(actual, mean, uncertainty);
        var moved = mean * Math.Exp(shift);
        return (Weight(moved), Gradient(actual, moved) + (Weight(moved) * shift));
    }

    // Finds the most probable change of the logarithm by Newton's method. A single step would overshoot.
    private double FindShift(double actual, double mean, double uncertainty)
    {
        var shift = 0.0;
        for (var i = 0; i < MaxSteps; i++)
        {
            var moved = mean * Math.Exp(shift);
            var curvature = Weight(moved) * (actual + Typical) / (moved + Typical);
            var step =
                ((uncertainty * Gradient(actual, moved)) - shift) / (1 + (uncertainty * curvature));
            shift += Math.Clamp(step, -1, 1);
            if (Math.Abs(step) < Precision)
                break;
        }
        return shift;
    }
}
