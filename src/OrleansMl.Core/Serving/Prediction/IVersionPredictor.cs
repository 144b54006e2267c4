using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Serving.Prediction;

/// <summary>Runs model versions in process if this silo serves, otherwise on a serving silo. Thread-safe.</summary>
public interface IVersionPredictor
{
    /// <summary>Runs a version, as <see cref="ILocalPredictor.PredictAsync"/>.</summary>
    ValueTask<InferenceResponse> PredictAsync(
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    );

    /// <summary>Loads the version if necessary.</summary>
    ValueTask LoadAsync(ModelVersionId version, CancellationToken cancellationToken);
}
