namespace OrleansMl.Core.Federated.Privacy;

/// <summary>Describes Poisson sampling for rounds that need a quorum of sampled devices to open, and a quorum of updates to succeed.</summary>
/// <remarks>
/// Fix one device. If the other devices reach the quorum without it, it is sampled independently at the usual rate. If they are exactly
/// one update short, the round succeeds only with that device. Otherwise the round fails. A round is therefore at worst a mixture of a
/// sampled and an unsampled Gaussian mechanism. The mixture describes a round before its outcome is known, so failed rounds must be
/// charged too. Nobody knows how many devices would respond, so the bound takes the least favorable number. Charging the device's
/// overall inclusion probability instead would understate ε, because the sum can reveal how many other devices took part.
/// A round that falls far short of the quorum is not charged. Whether it does is independent of the data, and the bound for the other
/// rounds is conditional on not falling that far short.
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
        if (population > 0 && population <= quorum)
            return 1;

        var most = population > 0 ? Math.Min(population - 1, responsive) : responsive;
        var decisive = rate / GetLeastOdds(most, rate, quorum);

        // Opening and being charged both become more likely with each sampled device, so they are positively correlated (Harris 1960).
        return population == 0
            ? decisive
            : Math.Min(1, decisive / GetOpening(population, rate, quorum));
    }

    /// <summary>Returns the smallest number of responding devices for which a failed round is charged.</summary>
    public static int GetChargedTurnout(int quorum) =>
        Math.Min(quorum - 1, Math.Max(1, quorum - (int)Math.Ceiling(2 * Math.Sqrt(quorum))));

    /// <summary>Returns the least value of <see cref="GetOdds"/>, which is convex in the number of devices that would respond.</summary>
    private static double GetLeastOdds(double most, double rate, int quorum)
    {
        var low = quorum - 1.0;
        var high = most;
        while (low < high)
        {
            var middle = Math.Floor((low + high) / 2);
            var odds = GetOdds(middle, rate, quorum);
            if (odds >= MaxOdds || GetOdds(middle + 1, rate, quorum) < odds)
                low = middle + 1;
            else
                high = middle;
        }
        return GetOdds(low, rate, quorum);
    }

    /// <summary>Returns how many times more likely a round is to be charged than to be exactly one update short.</summary>
    private static double GetOdds(double responsive, double rate, int quorum)
    {
        var sum = SumUpwards(responsive, rate, quorum - 1);
        var term = 1.0;
        for (var size = quorum - 1; size > GetChargedTurnout(quorum) && sum < MaxOdds; size--)
        {
            term *= size / (responsive - size + 1) * (1 - rate) / rate;
            sum += term;
        }
        return sum;
    }

    /// <summary>Returns P(size ≥ from) / P(size = from). Ending the sum early only raises the bound.</summary>
    private static double SumUpwards(double devices, double rate, int from)
    {
        var sum = 1.0;
        var term = 1.0;
        for (double size = from; size < devices && sum < MaxOdds && term >= sum * Precision; size++)
        {
            term *= (devices - size) / (size + 1) * rate / (1 - rate);
            sum += term;
        }
        return sum;
    }

    private static double GetOpening(long population, double rate, int quorum) =>
        population * rate >= quorum - 1
            ? 1 - GetBelowQuorum(population, rate, quorum)
            : GetBinomial(population, rate, quorum) * SumUpwards(population, rate, quorum);

    /// <summary>Returns the probability that a cohort is smaller than a quorum that does not exceed its expected size.</summary>
    private static double GetBelowQuorum(long population, double rate, int quorum)
    {
        var sum = 0.0;
        var term = GetBinomial(population, rate, quorum - 1);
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
