using OrleansMl.Client.Serving.Resilience;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Client.Serving.Transports;

/// <summary>A transport that sends one request to a cluster and returns the response, without retries.</summary>
internal interface IInferenceTransport : IDisposable
{
    /// <summary>The transport's name in telemetry.</summary>
    string Name { get; }

    /// <summary>Runs a model.</summary>
    /// <exception cref="OrleansMlException">The call failed. The exception's <see cref="OrleansMlException.Failure"/> reports how far the call progressed.</exception>
    Task<InferenceResponse> InferAsync(
        Uri endpoint,
        ResilientCall call,
        CancellationToken cancellationToken
    );

    /// <summary>Describes a model.</summary>
    /// <exception cref="OrleansMlException">The call failed. The exception's <see cref="OrleansMlException.Failure"/> reports how far the call progressed.</exception>
    Task<ModelDescription> DescribeAsync(
        Uri endpoint,
        ResilientCall call,
        CancellationToken cancellationToken
    );
}
