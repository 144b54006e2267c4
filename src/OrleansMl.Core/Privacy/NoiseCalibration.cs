namespace OrleansMl.Core.Privacy;

/// <summary>Calibrates noise to a privacy budget.</summary>
public static class NoiseCalibration
{
    private const double MinNoise = 0.05;
    private const double MaxNoise = 1e6;

    /// <summary>After this many evaluations, interpolation has failed to converge, and plain bisection takes over.</summary>
    private const int MaxGuesses = 10;

    /// <summary>Finds the smallest noise that keeps all rounds within ε, to a thousandth and erring high. Does not search below 0.05. CPU-bound, so call it on a dedicated thread.</summary>
    /// <param name="accountant">As for <see cref="PrivacyAccountants.Create(string)"/>.</param>
    /// <param name="epsilon">Above 0.</param>
    /// <param name="delta">Above 0, below 1.</param>
    /// <param name="rate">As for <see cref="IPrivacyAccountant.Add"/>.</param>
    /// <param name="rounds">At least 1.</param>
    /// <returns>The noise's standard deviation divided by the largest contribution.</returns>
    /// <exception cref="ArgumentException">The accountant is unknown, or no noise below a million suffices.</exception>
    public static double FindNoise(
        string accountant,
        double epsilon,
        double delta,
        double rate,
        long rounds
    )
    {
        if (!(epsilon > 0))
            throw new ArgumentOutOfRangeException(
                nameof(epsilon),
                epsilon,
                "expected a value above 0"
            );
        ArgumentOutOfRangeException.ThrowIfLessThan(rounds, 1);
        double EpsilonOf(double noise) =>
            PrivacyAccountants.Create(accountant).Add(noise, rate, rounds).Epsilon(delta);

        // PLD is tight but slow, so use the RDP result as the search's upper bound.
        var start =
            accountant == PrivacyAccountants.Rdp
                ? 1.0
                : FindNoise(PrivacyAccountants.Rdp, epsilon, delta, rate, rounds);
        return Search(start, epsilon, EpsilonOf) is var found && double.IsFinite(found)
            ? found
            : throw new ArgumentException(
                $"The privacy budget (epsilon {epsilon}, delta {delta}) is too small for {rounds} rounds at any supported noise level. Increase epsilon or reduce the number of rounds.",
                nameof(epsilon)
            );
    }

    /// <summary>
    /// Returns the result of a bisection with fewer evaluations. Interpolation predicts where the bisection will end, and only
    /// those two noise levels are evaluated. ε falls as the noise grows, so they confirm all the steps that lead to them.
    /// </summary>
    internal static double Search(double start, double epsilon, Func<double, double> epsilonOf)
    {
        List<(double Noise, double Epsilon)> points = [];
        var tooLow = 0.0;
        var enough = double.PositiveInfinity;
        Suffices(start);
        while (points.Count < MaxGuesses)
        {
            var guess = Interpolate(points, epsilon);
            var (low, high) = Bisect(start, noise =>
                noise >= enough || (noise > tooLow && noise >= guess)
            );
            if (high < enough)
                Suffices(high);
            else if (low > tooLow)
                Suffices(low);
            else
                return high;
        }
        return Bisect(start, noise => noise >= enough || (noise > tooLow && Suffices(noise))).High;

        bool Suffices(double noise)
        {
            points.Add((noise, epsilonOf(noise)));
            var suffices = points[^1].Epsilon <= epsilon;
            (tooLow, enough) = suffices ? (tooLow, noise) : (noise, enough);
            return suffices;
        }
    }

    /// <summary>Estimates the noise that gives ε from the last two points, on which ε is nearly a power of the noise.</summary>
    private static double Interpolate(List<(double Noise, double Epsilon)> points, double epsilon)
    {
        var last = points[^1];
        var slope = points is [.., var previous, _]
            ? Math.Log(last.Epsilon / previous.Epsilon) / Math.Log(last.Noise / previous.Noise)
            : double.NaN;
        var factor = Math.Pow(epsilon / last.Epsilon, 1 / (slope < 0 ? slope : -1.5));

        // Little noise is slow to evaluate, so approach it in small steps.
        return last.Noise * Math.Clamp(factor, 0.5, 100);
    }

    /// <summary>Returns a noise level that is too low and one that suffices, a thousandth apart. They are 0 or infinite beyond the searched range.</summary>
    private static (double Low, double High) Bisect(double start, Func<double, bool> suffices)
    {
        var high = start;
        while (!suffices(high))
        {
            if (high * 2 > MaxNoise)
                return (high, double.PositiveInfinity);
            high *= 2;
        }

        var low = high * 0.8;
        while (suffices(low))
        {
            if (low < MinNoise)
                return (0, low);
            (low, high) = (low * 0.8, low);
        }

        while (high > low * 1.001)
        {
            var middle = Math.Sqrt(low * high);
            if (suffices(middle))
                high = middle;
            else
                low = middle;
        }
        return (low, high);
    }
}
