namespace OrleansMl.Updates.Secure;

/// <summary>How many neighbours a device has, and how many of their shares give back its secrets.</summary>
/// <param name="Degree">Neighbours of each device: even, or all others.</param>
/// <param name="Threshold">Shares that a secret needs: 1 to <paramref name="Degree"/>.</param>
public readonly record struct NeighbourLimits(int Degree, int Threshold)
{
    /// <summary>Bits by which a breach of secrecy is improbable, whatever the devices that collude.</summary>
    public const int SecurityBits = 40;

    /// <summary>Bits by which a failure for want of shares is improbable.</summary>
    public const int CorrectnessBits = 20;

    /// <summary>Up to so many clients everybody is everybody's neighbour: it costs little, and a threshold of half of them asks for more who would have to collude.</summary>
    public const int AllPairs = 50;

    /// <summary>
    /// Against an honest-but-curious server: the smallest degree of a random Harary graph, and its smallest threshold, with which (Bell,
    /// Bonawitz, Gascón, Lepoint and Raykova 2020, section 3.2): colluding devices are a threshold among nobody's neighbours; the honest
    /// survivors are connected; and everybody keeps a threshold of neighbours. The first two fail with at most 2^−<see cref="SecurityBits"/>
    /// together, the last with 2^−<see cref="CorrectnessBits"/>. Grows with the logarithm of <paramref name="clients"/>.
    /// </summary>
    /// <param name="clients">2 to 65,536.</param>
    /// <param name="adversaries">Largest share of devices that collude with the server, from 0.</param>
    /// <param name="dropouts">Largest share of devices that vanish, from 0; both together at most 0.9.</param>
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
    /// Against a server that lies: all pairs, so that it can't choose a device's neighbours, and a threshold above two thirds of them
    /// (Bonawitz et al. 2017, section 6.2): secure with up to a third of the devices on its side.
    /// </summary>
    /// <param name="clients">2 to 65,536.</param>
    public static NeighbourLimits Active(int clients)
    {
        Check(clients, 0, 0);
        var degree = clients - 1;
        return new(degree, Math.Min(degree, 2 * degree / 3 + 1));
    }

    /// <summary>The bound without the exception for few clients; null: no degree below all pairs will do.</summary>
    internal static NeighbourLimits? FindSparse(int clients, double adversaries, double dropouts)
    {
        var neighbours = new Hypergeometric(clients);
        var colluding = Floor(adversaries, clients);
        var gone = Floor(dropouts, clients);
        // Half of the allowance for each way to lose secrecy; a union bound over the devices.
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
    /// A Harary graph falls apart only where half a degree of successive devices are missing in two places of its ring. The bound is the
    /// number of such pairs of places times the probability that just those devices are missing.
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

    // The addition keeps 0.07 · 100 from being 6.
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
