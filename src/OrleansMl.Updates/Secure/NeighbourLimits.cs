namespace OrleansMl.Updates.Secure;

/// <summary>The neighbor count per device and the number of shares needed to reconstruct its secrets.</summary>
/// <param name="Degree">Neighbors of each device: even, or all others.</param>
/// <param name="Threshold">The number of shares needed to reconstruct a secret: 1 to <paramref name="Degree"/>.</param>
public readonly record struct NeighbourLimits(int Degree, int Threshold)
{
    /// <summary>The statistical security parameter: secrecy fails with probability at most 2^−SecurityBits, whichever devices collude.</summary>
    public const int SecurityBits = 40;

    /// <summary>The correctness parameter: too few shares remain with probability at most 2^−CorrectnessBits.</summary>
    public const int CorrectnessBits = 20;

    /// <summary>Groups up to this size use the complete graph. It is cheap, and a threshold of half the group requires more colluders.</summary>
    public const int AllPairs = 50;

    /// <summary>
    /// Computes limits for an honest-but-curious server (Bell, Bonawitz, Gascón, Lepoint and Raykova 2020, section 3.2). Finds the smallest
    /// degree of a random Harary graph, and its smallest threshold, such that colluders reach the threshold in no neighbourhood, the honest
    /// survivors stay connected, and every device keeps a threshold of neighbors. The first two fail with a combined probability of at most
    /// 2^−<see cref="SecurityBits"/>, the last with 2^−<see cref="CorrectnessBits"/>. The degree is logarithmic in <paramref name="clients"/>.
    /// </summary>
    /// <param name="clients">The number of devices, 2 to 65,536.</param>
    /// <param name="adversaries">The maximum fraction of devices that collude with the server, at least 0.</param>
    /// <param name="dropouts">The maximum fraction of devices that drop out, at least 0. The two fractions must total at most 0.9.</param>
    /// <exception cref="ArgumentOutOfRangeException">A number is outside its range.</exception>
    public static NeighbourLimits Curious(int clients, double adversaries, double dropouts)
    {
        Check(clients, adversaries, dropouts);
        if (clients > AllPairs && FindSparse(clients, adversaries, dropouts) is { } found)
            return found;
        var colluding = Floor(adversaries, clients);
        var degree = clients - 1;
        return new(degree, Math.Min(degree, Math.Max(colluding, degree / 2) + 1));
    }

    /// <summary>
    /// Computes limits for a malicious server: the complete graph, so that it cannot choose a device's neighbors, and a threshold above two
    /// thirds (Bonawitz et al. 2017, section 6.2). Secure with up to a third of the devices colluding.
    /// </summary>
    /// <param name="clients">The number of devices, 2 to 65,536.</param>
    public static NeighbourLimits Active(int clients)
    {
        Check(clients, 0, 0);
        var degree = clients - 1;
        return new(degree, Math.Min(degree, 2 * degree / 3 + 1));
    }

    /// <summary>Computes the bound without the small-group exception. Returns null if only the complete graph suffices.</summary>
    internal static NeighbourLimits? FindSparse(int clients, double adversaries, double dropouts)
    {
        var neighbours = new Hypergeometric(clients);
        var colluding = Floor(adversaries, clients);
        var gone = Floor(dropouts, clients);
        // Split the failure probability evenly between the two secrecy conditions, with a union bound over devices.
        var breach = Math.ScaleB(1, -SecurityBits - 1);
        var shortage = Math.ScaleB(1, -CorrectnessBits) / clients;
        for (var degree = 2; degree < clients - 1; degree += 2)
        {
            if (LogDisconnected(neighbours, clients, colluding + gone, degree) >= Math.Log(breach))
                continue;
            var threshold = Math.Max(
                2,
                neighbours.RarelyReached(colluding, degree, breach / clients)
            );
            if (
                threshold <= degree
                && neighbours.Below(clients - gone, degree, threshold) <= shortage
            )
                return new(degree, threshold);
        }
        return null;
    }

    /// <summary>
    /// A Harary graph is disconnected only if degree/2 consecutive devices are missing at two positions in its ring. The bound is the number of
    /// such position pairs times the probability that those devices are missing.
    /// </summary>
    private static double LogDisconnected(
        Hypergeometric neighbours,
        int clients,
        int missing,
        int degree
    ) =>
        degree > missing
            ? double.NegativeInfinity
            : Math.Log(clients)
                + Math.Log(clients - degree - 1)
                - Math.Log(2)
                + neighbours.LogChoices(clients - degree, missing - degree)
                - neighbours.LogChoices(clients, missing);

    // The epsilon keeps floating-point error from flooring an exact product one too low.
    private static int Floor(double share, int clients) =>
        (int)Math.Floor((share + 1e-12) * clients);

    private static void Check(int clients, double adversaries, double dropouts)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(clients, 2);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(clients, ShamirShares.MostHolders + 1);
        if (!(adversaries >= 0 && dropouts >= 0 && adversaries + dropouts <= 0.9))
            throw new ArgumentOutOfRangeException(
                nameof(adversaries),
                adversaries + dropouts,
                "the fraction of colluding devices plus the fraction of dropouts must be at most 0.9, and both fractions must be at least 0"
            );
    }
}
