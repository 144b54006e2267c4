using OrleansMl.Contracts;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Operations;

/// <summary>Holds back what silos of the last release can't read.</summary>
public static class ClusterUpgradeExtensions
{
    /// <summary>Refuses what came with a migration until all silos that may run know it.</summary>
    /// <param name="upgrade">The upgrade.</param>
    /// <param name="migration">The migration's number.</param>
    /// <param name="what">What is refused, a subject in the plural.</param>
    /// <exception cref="ConflictException">An upgrade is open; the message says how to finish it.</exception>
    public static async Task RequireAsync(
        this IClusterUpgrade upgrade,
        int migration,
        string what,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(upgrade);
        if (!await upgrade.KnowsAsync(migration, cancellationToken))
            throw new ConflictException(
                $"{what} can't be used yet: a cluster upgrade is in progress. Silos that still run the previous release do not support this feature. Once all silos are upgraded and healthy, run 'oml upgrade finish', then try again."
            );
    }
}
