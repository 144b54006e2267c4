namespace OrleansMl.Core.Federated.Rounds.Robust;

/// <summary>
/// Combines updates so that some may be arbitrary, where a mean follows a single one anywhere. A rule's result depends on the
/// updates alone: not on the number of threads, nor on which was first.
/// </summary>
public interface IRobustRule
{
    /// <summary>The fewest updates for which the rule's promise holds.</summary>
    /// <param name="byzantine">Updates that may be arbitrary; at least 0.</param>
    int Least(int byzantine);

    /// <summary>Combines.</summary>
    /// <param name="updates">Read in windows; none more than twice.</param>
    /// <param name="sink">Gets every element once.</param>
    /// <param name="workers">Run the loops.</param>
    /// <param name="cancellationToken">Ends it between two windows.</param>
    /// <exception cref="InvalidOperationException">There are fewer updates than <see cref="Least"/> asks for.</exception>
    void Combine(
        IUpdateWindows updates,
        IWindowSink sink,
        IWorkers workers,
        CancellationToken cancellationToken
    );
}
