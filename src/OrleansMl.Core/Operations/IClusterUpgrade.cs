namespace OrleansMl.Core.Operations;

/// <summary>
/// Tracks a rolling upgrade, which is open from the first silo of a new release until it is declared finished. Until then, silos of the
/// previous release may run or return, so nothing may be written that they cannot read.
/// </summary>
public interface IClusterUpgrade
{
    /// <summary>The migration that introduced data unreadable by release 0.1.0: date columns and configurations inferred from the data.</summary>
    const int Since010 = 40;

    /// <summary>The migration that marks data which release 0.2.0 cannot read, such as datasets that are split by time or group.</summary>
    const int Since020 = 41;

    /// <summary>The migration that marks data which release 0.3.0 cannot read, such as runs that fine-tune an imported graph.</summary>
    const int Since030 = 66;

    /// <summary>Checks whether silos of the previous release may still run or return. Free once the upgrade is finished.</summary>
    Task<bool> IsOpenAsync(CancellationToken cancellationToken);

    /// <summary>Checks whether every silo that may run supports a migration's changes.</summary>
    /// <param name="migration">The migration number.</param>
    Task<bool> KnowsAsync(int migration, CancellationToken cancellationToken);

    /// <summary>Finishes the upgrade, after which silos of the previous release no longer start. Idempotent.</summary>
    /// <exception cref="Contracts.UnavailableException">The database did not respond in time.</exception>
    Task FinishAsync(CancellationToken cancellationToken);
}
