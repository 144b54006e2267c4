namespace OrleansMl.Core.Federated.Rounds.Robust;

/// <summary>
/// The one update that is nearest to its n − f − 2 nearest others (Blanchard et al. 2017, arXiv 1703.02757, section 4), or the
/// mean of several such (Multi-Krum, section 5). Needs n ≥ 2f + 3 updates.
/// </summary>
public sealed class Krum : IRobustRule
{
    /// <summary>In a job's <c>aggregation.rule</c>.</summary>
    public const string Name = "krum";

    /// <summary>That of the mean of several.</summary>
    public const string SeveralName = "multi_krum";

    private readonly string _name;
    private readonly int _byzantine;
    private readonly int _keep;

    /// <summary>Makes the rule that takes one update as it is.</summary>
    /// <param name="byzantine">f: updates that may be arbitrary, at least 0.</param>
    public Krum(int byzantine)
        : this(Name, byzantine, 1) { }

    private Krum(string name, int byzantine, int keep)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(byzantine);
        (_name, _byzantine, _keep) = (name, byzantine, keep);
    }

    /// <summary>Makes the rule that takes the mean of the best.</summary>
    /// <param name="byzantine">f: updates that may be arbitrary, at least 0.</param>
    /// <param name="keep">Updates in the mean, at least 1; with more than n − f of n an arbitrary one is among them.</param>
    public static Krum Several(int byzantine, int keep)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(keep, 1);
        return new Krum(SeveralName, byzantine, keep);
    }

    /// <inheritdoc/>
    public int Least(int byzantine) => checked(Math.Max((2 * byzantine) + 3, _keep + byzantine));

    /// <inheritdoc/>
    public void Combine(
        IUpdateWindows updates,
        IWindowSink sink,
        IWorkers workers,
        CancellationToken cancellationToken
    )
    {
        RobustRules.Check(this, _name, _byzantine, updates);
        var gram = GramMatrix.Of(updates, workers, cancellationToken);
        var best = new KrumScores(gram, _byzantine).Best(_keep);
        WeightedUpdates.Combine(
            updates,
            [.. best.Select(update => (update, 1.0 / best.Length))],
            sink,
            workers,
            cancellationToken
        );
    }
}
