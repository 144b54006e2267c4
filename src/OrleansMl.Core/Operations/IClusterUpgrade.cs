namespace OrleansMl.Core.Operations;

/// <summary>
/// Tracks a rolling upgrade, which is open from the first silo of a new release until it is declared finished. Until then, silos of the
/// previous release may run or return, so nothing may be written that they cannot read.
/// </summary>
public interface IClusterUpgrade
{
    /// <summary>Checks whether silos of the previous release may still run or return. Free once the upgrade is finished.</summary>
    Task<bool> IsOpenAsync(CancellationToken cancellationToken);

    /// <summary>Checks whether silos of release 0.4.0 may still run or return, which is never so in an upgrade from 0.5.0.</summary>
    Task<bool> IsOpenToRelease040Async(CancellationToken cancellationToken) =>
        IsOpenAsync(cancellationToken);

    /// <summary>Finishes the upgrade, after which silos of the previous release no longer start. Idempotent.</summary>
    /// <exception cref="Contracts.UnavailableException">The database did not respond in time.</exception>
    Task FinishAsync(CancellationToken cancellationToken);
}
