using OrleansMl.Core.Averaging;

namespace OrleansMl.Federated.Core.Rounds.Robust;

/// <summary>
/// Selects the update closest to its n − f − 2 nearest neighbors (Blanchard et al. 2017, arXiv 1703.02757, section 4), or averages several such
/// updates (Multi-Krum, section 5). Requires n ≥ 2f + 3 updates.
/// </summary>
public sealed class Krum : IRobustRule
{
    /// <summary>The rule's name in <c>aggregation.rule</c>.</summary>
    public const string Name = "krum";

    /// <summary>The name of Multi-Krum.</summary>
    public const string SeveralName = "multi_krum";

    private readonly string _name;
    private readonly int _byzantine;
    private readonly int _keep;

    /// <summary>Creates plain Krum, which selects one update unchanged.</summary>
    /// <param name="byzantine">f, the number of Byzantine updates tolerated; at least 0.</param>
    public Krum(int byzantine)
        : this(Name, byzantine, 1) { }

    private Krum(string name, int byzantine, int keep)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(byzantine);
        _name = name;
        _byzantine = byzantine;
        _keep = keep;
    }

    /// <summary>Creates Multi-Krum, which averages the best updates.</summary>
    /// <param name="byzantine">f, the number of Byzantine updates tolerated; at least 0.</param>
    /// <param name="keep">The number of updates to average, at least 1. Keeping more than n − f admits a Byzantine update.</param>
    public static Krum CreateMultiKrum(int byzantine, int keep)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(keep, 1);
        return new Krum(SeveralName, byzantine, keep);
    }

    /// <inheritdoc/>
    public int MinUpdates(int byzantine) =>
        checked(Math.Max((2 * byzantine) + 3, _keep + byzantine));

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
