using System.Collections.Concurrent;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Silo.Tests.Security.Projects;

/// <summary>Keeps each model's latest call, as monitoring receives it.</summary>
internal sealed class LastCallObserver : IInferenceObserver
{
    public ConcurrentDictionary<string, InferenceCall> Calls { get; } = new();

    public void OnPrediction(
        in InferenceRoute route,
        InferenceRequest request,
        InferenceResponse response
    ) => Calls[response.Model] = route.Call;
}
