namespace OrleansMl.Core.Operations;

/// <summary>Revokes the write access of silos that have left the cluster. A silo is identified by its Orleans address.</summary>
public interface ISiloFence
{
    /// <summary>The reason why this silo counts as fenced: it holds state that the database has lost. Otherwise null.</summary>
    string? Outdated => null;

    /// <summary>The reason why a database that responds to probes commits nothing, or null.</summary>
    string? WriteProblem => null;

    /// <summary>Returns once the silos' writes in progress have ended and the database rejects all further ones. Idempotent.</summary>
    Task FenceAsync(IReadOnlyCollection<string> silos, CancellationToken cancellationToken);

    /// <summary>Fences a live silo like <see cref="FenceAsync"/>, but lets it lift the fence with <see cref="ResumeAsync"/>.</summary>
    Task SuspendAsync(string silo, CancellationToken cancellationToken);

    /// <summary>Returns once the writes that this fenced silo had in progress have ended.</summary>
    Task DrainAsync(CancellationToken cancellationToken);

    /// <summary>Lifts this silo's suspension. The fence of a silo that was declared dead stays.</summary>
    Task ResumeAsync(CancellationToken cancellationToken);

    /// <summary>Asks the database whether this silo is fenced, without retries and without waiting for a pooled connection.</summary>
    /// <returns>Null if the database did not respond. Not thread-safe.</returns>
    Task<bool?> ProbeAsync(CancellationToken cancellationToken);
}
