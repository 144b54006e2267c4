namespace OrleansMl.Core.Federated.Privacy;

/// <summary>Describes Poisson sampling for rounds that need a quorum of sampled devices to open, and a quorum of updates to succeed.</summary>
/// <remarks>
/// Fix one device. If the other devices reach the quorum without it, it is sampled independently at the usual rate. If they are exactly
/// one update short, the round succeeds only with that device. Otherwise the round fails. A round is therefore at worst a mixture of a
/// sampled and an unsampled Gaussian mechanism. The mixture describes a round before its outcome is known, so failed rounds must be
/// charged too. Nobody knows how many devices would respond, so the bound takes the least favorable number. Charging the device's
/// overall inclusion probability instead would understate ε, because the sum can reveal how many other devices took part.
/// </remarks>
public static class QuorumSampling
{
    private const double MaxOdds = 1e30;
    private const double Precision = 1e-17;

    /// <summary>Returns an upper bound on the probability that a round reaches the quorum only because of one given device.</summary>
    /// <param name="population">The number of eligible devices; 0 if it is unknown, which assumes that no cohort is sampled again.</param>
    /// <param name="rate">The sampling probability, above 0 and below 1.</param>
    /// <param name="quorum">The smallest number of updates with which a round succeeds, at least 1.</param>
    public static double GetUnamplifiedProbability(long population, double rate, int quorum)
    {
        // The other devices are most likely to be one update short if this many of them would respond.
        var responsive = Math.Floor((quorum - 1) / rate);
        if (population > 0 && population - 1 <= responsive)
            return GetIfAllRespond(population, rate, quorum);

        var decisive = rate * GetBinomial(responsive, rate, quorum - 1);
        return population == 0
            ? decisive
            : Math.Min(1, decisive / (1 - GetBelowQuorum(population, rate, quorum)));
    }

    private static double GetIfAllRespond(long population, double rate, int quorum)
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

    /// <summary>Returns the probability that a cohort is smaller than a quorum that does not exceed its expected size.</summary>
    private static double GetBelowQuorum(long population, double rate, int quorum)
    {
        var (sum, term) = (0.0, GetBinomial(population, rate, quorum - 1));
        for (var size = quorum - 1; size >= 0; size--)
        {
            sum += term;
            term *= size / (population - size + 1.0) * (1 - rate) / rate;
        }

        return sum;
    }

    private static double GetBinomial(double trials, double rate, int successes)
    {
        var log = (trials - successes) * Math.Log(1 - rate);
        for (var i = 1; i <= successes; i++)
            log += Math.Log((trials - successes + i) / i * rate);
        return Math.Exp(log);
    }
}
