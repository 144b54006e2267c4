using OrleansMl.Contracts;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Operations;

/// <summary>Gates features whose data the previous release's silos cannot read.</summary>
public static class ClusterUpgradeExtensions
{
    /// <summary>Rejects a feature introduced by a migration until every silo that may run supports it.</summary>
    /// <param name="migration">The migration's number.</param>
    /// <param name="what">The feature's name for the error message, as a plural subject.</param>
    /// <exception cref="ConflictException">An upgrade is in progress; the message says how to finish it.</exception>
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
