namespace OrleansMl.Core.Operations;

/// <summary>
/// Tracks a rolling upgrade, which is open from the first silo of a new release until it is declared finished. Until then, silos of the
/// previous release may run or return, so nothing may be written that they cannot read.
/// </summary>
public interface IClusterUpgrade
{
    /// <summary>Checks whether silos of the previous release may still run or return. Free once the upgrade is finished.</summary>
    Task<bool> IsOpenAsync(CancellationToken cancellationToken);

    /// <summary>Finishes the upgrade, after which silos of the previous release no longer start. Idempotent.</summary>
    /// <exception cref="Contracts.UnavailableException">The database did not respond in time.</exception>
    Task FinishAsync(CancellationToken cancellationToken);
}
