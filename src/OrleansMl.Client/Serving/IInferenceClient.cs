using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Client.Serving;

/// <summary>
/// A client that runs models. Responses and exceptions are the same whether the client uses HTTP, gRPC or Orleans grain calls. Grain calls
/// work from a silo or from an Orleans client. Instances are thread-safe.
/// </summary>
public interface IInferenceClient : IDisposable
{
    /// <summary>Runs a model on tensors.</summary>
    /// <param name="model">The model's name.</param>
    /// <param name="request">The input tensors, whose names must match the model's signature. Do not modify the tensors' memory until the call completes.</param>
    /// <param name="options">The call's options, or null to use <see cref="InferenceCallOptions.Default"/>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The model's response. You can optionally call <see cref="InferenceResponse.Release"/> to return the response's memory to a pool.</returns>
    /// <exception cref="InvalidInputException">The model name, version or timeout is invalid.</exception>
    /// <exception cref="OrleansMlException">
    /// A tensor is invalid (<c>invalid_input</c>), the model or version does not exist, the request queue is full, or the cluster did not
    /// respond in time.
    /// </exception>
    Task<InferenceResponse> InferAsync(
        string model,
        InferenceRequest request,
        InferenceCallOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <summary>Gets the inputs and outputs of the version that would serve a request.</summary>
    /// <param name="model">The model's name.</param>
    /// <param name="options">The options that select the model version, or null for the version that serves requests by default.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="OrleansMlException">The model or version does not exist, or the cluster did not respond in time.</exception>
    Task<ModelDescription> DescribeAsync(
        string model,
        InferenceCallOptions? options = null,
        CancellationToken cancellationToken = default
    );
}
