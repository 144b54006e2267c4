using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Serving.Residency;

/// <summary>Addresses silos with the role <c>serve</c> individually, for operations that must run on each. Thread-safe.</summary>
public interface IServingSilos
{
    /// <summary>The sorted names of the active serving silos.</summary>
    IReadOnlyList<string> Names { get; }

    /// <summary>Calls <see cref="ILocalPredictor.PredictAsync"/> on one silo, loading the version if necessary.</summary>
    /// <exception cref="Contracts.UnavailableException">The silo can't load the version.</exception>
    /// <exception cref="SiloUnreachableException">The silo is down or did not respond.</exception>
    Task<InferenceResponse> PredictAsync(
        string silo,
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    );

    /// <summary>Loads a version on one silo.</summary>
    /// <exception cref="Contracts.UnavailableException">The silo can't load the version.</exception>
    /// <exception cref="SiloUnreachableException">The silo is down or did not respond.</exception>
    Task<ModelResidence> LoadAsync(
        string silo,
        ModelVersionId version,
        CancellationToken cancellationToken
    );
}
