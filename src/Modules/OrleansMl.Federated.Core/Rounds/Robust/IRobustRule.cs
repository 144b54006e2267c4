using OrleansMl.Core.Averaging;

namespace OrleansMl.Federated.Core.Rounds.Robust;

/// <summary>
/// A Byzantine-robust aggregation rule; a plain mean can be moved arbitrarily by one update. The result depends only on the updates, not on
/// thread count or arrival order.
/// </summary>
public interface IRobustRule
{
    /// <summary>Returns the minimum number of updates for the rule's guarantee to hold.</summary>
    /// <param name="byzantine">The number of Byzantine updates tolerated; at least 0.</param>
    int MinUpdates(int byzantine);

    /// <param name="updates">The updates, read in windows and at most twice.</param>
    /// <param name="sink">Gets every element once.</param>
    /// <exception cref="InvalidOperationException">There are fewer updates than <see cref="MinUpdates"/> requires.</exception>
    void Combine(
        IUpdateWindows updates,
        IWindowSink sink,
        IWorkers workers,
        CancellationToken cancellationToken
    );
}
