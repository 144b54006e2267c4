using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Serving.Prediction;

/// <summary>A request and the version chosen to serve it.</summary>
/// <param name="Snapshot">The model as it was when the version was chosen.</param>
/// <param name="Prediction">The prediction ID for feedback if a traffic policy applies; otherwise none.</param>
public readonly record struct InferenceRoute(
    InferenceCall Call,
    ModelVersionId Version,
    RouteSnapshot Snapshot,
    PredictionId Prediction = default
)
{
    /// <summary>Checks whether a request has a sequence ID and the model has a sequence policy.</summary>
    public bool IsSequence(InferenceRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        return Snapshot.Serving.Policy.Sequences is not null
            && request.Parameters?.SequenceId is not null;
    }
}
