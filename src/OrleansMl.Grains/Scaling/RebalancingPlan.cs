namespace OrleansMl.Grains.Scaling;

/// <summary>Decides which grains a silo hands to which other silos. All loads are in calls per second.</summary>
internal static class RebalancingPlan
{
    // Smaller differences are noise, and chasing them would move grains back and forth.
    private const double Tolerance = 1.25;

    // A move must narrow the gap between two silos instead of reversing it.
    private const double MinGapPerLoad = 1.5;

    /// <summary>Plans the moves that bring a silo down to the average load, busiest grain first.</summary>
    /// <returns>Indexes into <paramref name="grains"/> and <paramref name="peers"/>.</returns>
    public static List<(int Grain, int Peer)> Create(
        double own,
        IReadOnlyList<double> grains,
        IReadOnlyList<double> peers,
        double minExcess
    )
    {
        var average = (own + peers.Sum()) / (peers.Count + 1);
        var excess = own - average;
        if (own < Tolerance * average || excess < minExcess)
            return [];

        // Other busy silos fill the same peers concurrently, so each fills only its fraction of a peer's spare capacity.
        var fraction = excess / (excess + peers.Sum(load => Math.Max(0, load - average)));
        var ceilings = peers.Select(load => load + (fraction * (average - load))).ToArray();
        var loads = peers.ToArray();

        List<(int Grain, int Peer)> moves = [];
        foreach (var (grain, load) in grains.Index().OrderByDescending(each => each.Item))
        {
            var open = Enumerable
                .Range(0, loads.Length)
                .Where(i => loads[i] < ceilings[i])
                .ToList();
            if (load <= 0 || own <= average || open.Count == 0)
                break;

            var peer = open.MinBy(i => loads[i]);
            if (own - loads[peer] < MinGapPerLoad * load)
                continue;

            moves.Add((grain, peer));
            own -= load;
            loads[peer] += load;
        }
        return moves;
    }
}
