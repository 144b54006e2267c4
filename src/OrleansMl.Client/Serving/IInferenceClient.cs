using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Client.Serving;

/// <summary>
/// Runs models. A call returns the same response and throws the same exceptions over HTTP, over gRPC, or through a grain (from a silo
/// or an Orleans client). Thread-safe.
/// </summary>
public interface IInferenceClient : IDisposable
{
    /// <summary>Runs a model on tensors.</summary>
    /// <param name="model">The model's name.</param>
    /// <param name="request">The input tensors, whose names must match the model's signature. Their memory must not change until the call is done.</param>
    /// <param name="options">The call's options; null: <see cref="InferenceCallOptions.Default"/>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The response. Calling <see cref="InferenceResponse.Release"/> returns its memory to a pool, and is optional.</returns>
    /// <exception cref="InvalidInputException">The model name, version or timeout is invalid.</exception>
    /// <exception cref="OrleansMlException"><c>invalid_input</c> when a tensor is wrong; no such model or version, a full queue, or no response in time.</exception>
    Task<InferenceResponse> InferAsync(
        string model,
        InferenceRequest request,
        InferenceCallOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <summary>Gets the inputs and outputs of the version that would serve a request.</summary>
    /// <param name="model">The model's name.</param>
    /// <param name="options">Selects the version; null selects the version that serves requests by default.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="OrleansMlException">No such model or version, or no response in time.</exception>
    Task<ModelDescription> DescribeAsync(
        string model,
        InferenceCallOptions? options = null,
        CancellationToken cancellationToken = default
    );
}
