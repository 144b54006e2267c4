using OrleansMl.Client.Serving.Resilience;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Client.Serving.Transports;

/// <summary>A transport to a cluster: one request and one response, without retries.</summary>
internal interface IInferenceTransport : IDisposable
{
    /// <summary>Its name in telemetry.</summary>
    string Name { get; }

    /// <summary>Runs a model.</summary>
    /// <exception cref="OrleansMlException">It failed; its <see cref="OrleansMlException.Failure"/> reports how far the call progressed.</exception>
    Task<InferenceResponse> InferAsync(
        Uri endpoint,
        InferenceCall call,
        CancellationToken cancellationToken
    );

    /// <summary>Describes a model.</summary>
    /// <exception cref="OrleansMlException">It failed; its <see cref="OrleansMlException.Failure"/> reports how far the call progressed.</exception>
    Task<ModelDescription> DescribeAsync(
        Uri endpoint,
        InferenceCall call,
        CancellationToken cancellationToken
    );
}
