namespace OrleansMl.Storage.Operations;

/// <summary>
/// Keeps a silo on a restored copy of a database from the cluster that it was copied from: the copy names that cluster's silos and
/// where they are.
/// </summary>
public interface IFormerMembers
{
    /// <summary>
    /// Forgets the silos that the database names when it is a copy, before a silo joins. Those of a database that only moved, or
    /// whose server was started anew, live on: they go on to mark themselves alive, and all stays as it is.
    /// </summary>
    /// <param name="cluster">The cluster's id.</param>
    /// <param name="patience">How long nobody must have marked itself: several times the silos' <c>Membership:AliveMarkSeconds</c>.</param>
    /// <returns>How many were forgotten.</returns>
    /// <exception cref="Contracts.UnavailableException">The database did not respond in time.</exception>
    Task<int> ForgetAsync(string cluster, TimeSpan patience, CancellationToken cancellationToken);
}
