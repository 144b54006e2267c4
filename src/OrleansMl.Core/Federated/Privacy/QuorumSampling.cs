namespace OrleansMl.Core.Federated.Privacy;

/// <summary>Describes Poisson sampling that is repeated until the cohort reaches a quorum.</summary>
/// <remarks>
/// Fix one device. If the other sampled devices reach the quorum without it, it is sampled independently at the usual rate.
/// Otherwise they are exactly one short, and the device is certain to be in the cohort. A round is therefore a mixture of a sampled
/// and an unsampled Gaussian mechanism. This also holds when the first draw succeeds. Charging the device's overall inclusion
/// probability instead would understate ε, because the sum can reveal how many other devices took part.
/// </remarks>
public static class QuorumSampling
{
    private const double MaxOdds = 1e30;
    private const double Precision = 1e-17;

    /// <summary>Returns an upper bound on the probability that a round's cohort reaches the quorum only because of one given device.</summary>
    /// <param name="population">The number of eligible devices.</param>
    /// <param name="rate">The sampling probability, above 0 and below 1.</param>
    /// <param name="quorum">The smallest cohort that is accepted, at least 1.</param>
    public static double GetUnamplifiedProbability(long population, double rate, int quorum)
    {
        if (population <= quorum)
            return 1;

        // The sum is P(size >= quorum) / P(size = quorum). Ending it early only raises the result.
        var (sum, term) = (1.0, 1.0);
        for (long size = quorum; size < population; size++)
        {
            term *= (population - size) / (size + 1.0) * rate / (1 - rate);
            sum += term;
            if (sum > MaxOdds || term < sum * Precision)
                break;
        }

        return (double)quorum / population / sum;
    }
}
