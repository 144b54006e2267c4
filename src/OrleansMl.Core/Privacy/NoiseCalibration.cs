using OrleansMl.Contracts.Federated;

namespace OrleansMl.Core.Privacy;

/// <summary>Calibrates noise to a privacy budget.</summary>
public static class NoiseCalibration
{
    private const double MinNoise = 0.05;
    private const double MaxNoise = 1e6;

    /// <summary>Finds the smallest noise that keeps all rounds within ε, to a thousandth and erring high. Does not search below 0.05.</summary>
    /// <param name="accountant">As for <see cref="PrivacyAccountants.Create(string)"/>.</param>
    /// <param name="epsilon">Above 0.</param>
    /// <param name="delta">Above 0, below 1.</param>
    /// <param name="rate">As for <see cref="IPrivacyAccountant.Add"/>.</param>
    /// <param name="rounds">At least 1.</param>
    /// <param name="unamplified">As for <see cref="PrivacyCharge.UnamplifiedProbability"/>.</param>
    /// <returns>The noise's standard deviation divided by the largest contribution.</returns>
    /// <exception cref="ArgumentException">The accountant is unknown, or no noise below a million suffices.</exception>
    public static double FindNoise(
        string accountant,
        double epsilon,
        double delta,
        double rate,
        long rounds,
        double unamplified = 0
    )
    {
        if (!(epsilon > 0))
            throw new ArgumentOutOfRangeException(
                nameof(epsilon),
                epsilon,
                "expected a value above 0"
            );
        ArgumentOutOfRangeException.ThrowIfLessThan(rounds, 1);
        bool Suffices(double noise) =>
            PrivacyAccountants.GetEpsilon(
                accountant,
                [
                    new PrivacyCharge
                    {
                        Noise = noise,
                        Rate = rate,
                        Rounds = rounds,
                        UnamplifiedProbability = unamplified,
                    },
                ],
                delta
            ) <= epsilon;
        // PLD is tight but slow, so use the RDP result as the search's upper bound.
        var high =
            accountant == PrivacyAccountants.Rdp
                ? 1.0
                : FindNoise(PrivacyAccountants.Rdp, epsilon, delta, rate, rounds, unamplified);
        while (!Suffices(high))
        {
            high *= 2;
            if (high > MaxNoise)
                throw new ArgumentException(
                    $"The privacy budget (epsilon {epsilon}, delta {delta}) is too small for {rounds} rounds at any supported noise level. Increase epsilon or reduce the number of rounds.",
                    nameof(epsilon)
                );
        }
        var low = high * 0.8;
        while (Suffices(low))
        {
            if (low < MinNoise)
                return low;
            (low, high) = (low * 0.8, low);
        }
        while (high > low * 1.001)
        {
            var middle = Math.Sqrt(low * high);
            if (Suffices(middle))
                high = middle;
            else
                low = middle;
        }
        return high;
    }
}
