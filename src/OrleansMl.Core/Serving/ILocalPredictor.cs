using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Serving;

/// <summary>Gives an in-process gateway direct access to this silo's loaded models, like IPredictorGrain without the grain call. Thread-safe.</summary>
public interface ILocalPredictor
{
    /// <summary>Whether this silo has the role <c>serve</c>; if not, call the grain.</summary>
    bool Available { get; }

    /// <summary>Validates the request and runs the version, loading it if necessary.</summary>
    /// <exception cref="Contracts.InvalidInputException">A tensor's name, type, rank, shape or values are wrong.</exception>
    /// <exception cref="Contracts.NotFoundException">No such version.</exception>
    /// <exception cref="Contracts.OverloadedException">Too many requests are queued for the version.</exception>
    /// <exception cref="Contracts.UnavailableException">The version can't be loaded now, or this silo doesn't serve.</exception>
    ValueTask<InferenceResponse> PredictAsync(
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the version's signature, loading it if necessary.</summary>
    ValueTask<ModelSignature> GetSignatureAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    );
}
