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
    /// <summary>The network request that is timed until its response is sent; null to time only the prediction.</summary>
    public ServedCall? Served { get; init; }

    /// <summary>Changes the version's outputs before the observers see them; null to keep them.</summary>
    internal IOutputCorrection? Correction { get; init; }

    /// <summary>Whether the caller waits for <see cref="IInferenceObserver.FlushAsync"/>, so that a full queue must not drop its prediction.</summary>
    internal bool AwaitsStorage { get; init; }

    /// <summary>Whether the caller's class chose the version, and not the traffic policy.</summary>
    internal bool IsForEarlierClass { get; init; }

    /// <summary>Whether the request counts in the traffic statistics, and may be mirrored to a shadow.</summary>
    internal bool IsInExperiment =>
        !Prediction.IsNone && !Call.IsBatch && Correction is null && !IsForEarlierClass;

    /// <summary>The arms among which the routing keys of such calls choose; null if a key has no effect on the version.</summary>
    public IReadOnlyList<TrafficShare>? Split =>
        IsInExperiment ? Snapshot.Traffic?.KeyedArms : null;

    /// <summary>Checks whether a request has a sequence ID and the model has a sequence policy.</summary>
    public bool IsSequence(InferenceRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        return Snapshot.Serving.Policy.Sequences is not null
            && request.Parameters?.SequenceId is not null;
    }
}
