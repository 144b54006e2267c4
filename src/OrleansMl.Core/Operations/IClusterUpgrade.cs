namespace OrleansMl.Core.Operations;

/// <summary>
/// An upgrade is open from the first silo of a new release until it is declared finished. Till then silos of the last release
/// work beside it, and may come back: nothing may be written that they can't read.
/// </summary>
public interface IClusterUpgrade
{
    /// <summary>The migration that came with what release 0.1.0 can't read: columns of dates, configurations that the data completes.</summary>
    const int Since010 = 40;

    /// <summary>The migration that marks data which release 0.2.0 cannot read, such as datasets that are split by time or group.</summary>
    const int Since020 = 41;

    /// <summary>The migration that marks data which release 0.3.0 cannot read, such as runs that fine-tune an imported graph.</summary>
    const int Since030 = 66;

    /// <summary>Whether silos of the last release may still run or come back. Costs nothing once the upgrade is finished.</summary>
    Task<bool> IsOpenAsync(CancellationToken cancellationToken);

    /// <summary>Whether all silos that may run know what came with a migration.</summary>
    /// <param name="migration">Its number.</param>
    /// <param name="cancellationToken">Gives up.</param>
    Task<bool> KnowsAsync(int migration, CancellationToken cancellationToken);

    /// <summary>Declares it finished: silos of the last release don't start any more. Does nothing when it is.</summary>
    /// <exception cref="Contracts.UnavailableException">The database did not answer in time.</exception>
    Task FinishAsync(CancellationToken cancellationToken);
}
