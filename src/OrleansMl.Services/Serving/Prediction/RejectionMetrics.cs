using System.Diagnostics.Metrics;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Serving.Statistics;

namespace OrleansMl.Services.Serving.Prediction;

/// <summary>Counts rejected requests for metrics and health, whether or not their model is monitored.</summary>
internal sealed class RejectionMetrics(IMeterFactory meters, ServingCounters counters)
    : IInferenceObserver
{
    private readonly Counter<long> _rejections = meters
        .Create("OrleansMl.Gateway")
        .CreateCounter<long>(
            "oml.inference.rejections",
            description: "Requests and table rows that were rejected as invalid, by model and reason"
        );

    public void OnPrediction(
        in InferenceRoute route,
        InferenceRequest request,
        InferenceResponse response
    ) { }

    public void OnRejection(in InferenceRoute route, RejectionCount rejection)
    {
        _rejections.Add(
            rejection.Requests + rejection.Rows,
            new("model", route.Version.Name),
            new("reason", rejection.Reason)
        );
        if (rejection.Requests > 0)
            counters.Of(route.Version).RecordRejection(Rejections.Describe(rejection));
    }
}
