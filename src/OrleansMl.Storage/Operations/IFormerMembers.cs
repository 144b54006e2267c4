namespace OrleansMl.Storage.Operations;

/// <summary>Prevents a silo on a restored database copy from joining the original cluster, whose silos are listed in the copy's membership table.</summary>
public interface IFormerMembers
{
    /// <summary>
    /// Clears the membership table before a silo joins, if the database is a copy. If it only moved or its server restarted, its silos keep
    /// writing heartbeats and nothing changes.
    /// </summary>
    /// <param name="cluster">The cluster's id.</param>
    /// <param name="timeout">How long heartbeats must be absent: several times <c>Membership:AliveMarkSeconds</c>.</param>
    /// <returns>The number of silos removed.</returns>
    /// <exception cref="Contracts.UnavailableException">The database did not respond in time.</exception>
    Task<int> ForgetAsync(string cluster, TimeSpan timeout, CancellationToken cancellationToken);
}
