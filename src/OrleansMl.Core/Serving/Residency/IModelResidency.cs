using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Serving.Residency;

/// <summary>
/// Reports which versions are loaded on which silos, and lets operators load or unload them cluster-wide. By default a version loads on its
/// first request and is evicted under memory pressure. Thread-safe.
/// </summary>
public interface IModelResidency
{
    /// <summary>Loads a version on every serving silo, re-enabling it if it was unloaded. Completes when all silos can serve it.</summary>
    /// <exception cref="Contracts.NotFoundException">No such version.</exception>
    /// <exception cref="Contracts.UnavailableException">A silo, named in the message, failed to load it or did not respond; or there is no serving silo.</exception>
    Task<IReadOnlyList<ModelResidence>> LoadAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Unloads a version from every silo after in-flight requests finish. All silos, including those that join later, reject it (503) until
    /// <see cref="LoadAsync"/>. The change is durable on return.
    /// </summary>
    /// <exception cref="Contracts.NotFoundException">No such version.</exception>
    /// <exception cref="Contracts.UnavailableException">A silo, named in the message, did not respond and may still hold the version. Retry the call.</exception>
    Task UnloadAsync(ModelVersionId version, CancellationToken cancellationToken);

    /// <summary>Lists the versions that reject requests, which they do between <see cref="UnloadAsync"/> and <see cref="LoadAsync"/>.</summary>
    Task<IReadOnlySet<ModelVersionId>> ListUnloadedAsync(CancellationToken cancellationToken);

    /// <summary>Lists the loaded, loading and failed versions on serving silos, sorted by version and silo. Omits unresponsive silos.</summary>
    Task<IReadOnlyList<ModelResidence>> IndexAsync(CancellationToken cancellationToken);
}
