using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using static System.FormattableString;

namespace OrleansMl.Client.Serving.Typed;

/// <summary>
/// Extension methods that call a model with .NET objects or plain values, and build the input tensors from the model's signature. The methods
/// work over HTTP, gRPC and grains.
/// </summary>
public static class InferenceClientExtensions
{
    /// <summary>Returns a typed client for a model. Creating the client sends no request to the cluster.</summary>
    /// <param name="client">The client that calls the model.</param>
    /// <param name="name">The model's name.</param>
    /// <param name="reference">
    /// The version, given as a version number, an alias or <c>latest</c>. If no reference is given, the model's traffic policy chooses the
    /// version.
    /// </param>
    /// <typeparam name="TIn">The type of an input row: each property is an input.</typeparam>
    /// <typeparam name="TOut">The type of an output row: each property is an output.</typeparam>
    [RequiresDynamicCode("Generates code at run time to access the properties of TIn and TOut.")]
    [RequiresUnreferencedCode("Reads the properties of TIn and TOut by reflection.")]
    public static TypedModel<TIn, TOut> Model<TIn, TOut>(
        this IInferenceClient client,
        string name,
        string? reference = null
    ) => new(client, name, new InferenceCallOptions { Reference = reference });

    /// <summary>
    /// Converts plain values to the tensors that a model expects, and runs the model. Example: <c>client.InferAsync("iris", r =>
    /// r.Set("x", 5.1, 3.5, 1.4, 0.2))</c>. This overload fetches the model's signature on every call. To avoid the extra request, use the
    /// overload that takes a known signature.
    /// </summary>
    /// <exception cref="InvalidInputException">A value or an input's name does not match the model's signature.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond in time.</exception>
    public static async Task<InferenceResponse> InferAsync(
        this IInferenceClient client,
        string model,
        Action<SignedRequest> fill,
        InferenceCallOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(client);
        return await client.InferAsync(
            await client.DescribeAsync(model, options, cancellationToken),
            fill,
            options,
            cancellationToken
        );
    }

    /// <summary>
    /// Converts plain values to tensors and runs the model. You pass in the model's signature, so the client does not have to fetch it.
    /// </summary>
    /// <exception cref="InvalidInputException">A value or an input's name does not match the model's signature.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond in time.</exception>
    public static Task<InferenceResponse> InferAsync(
        this IInferenceClient client,
        ModelDescription model,
        Action<SignedRequest> fill,
        InferenceCallOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(model);
        ArgumentNullException.ThrowIfNull(fill);
        var request = new SignedRequest(model);
        fill(request);
        return client.InferAsync(model.Model, request.Build(), options, cancellationToken);
    }

    /// <summary>Gets an output by name.</summary>
    /// <exception cref="InvalidInputException">The response has no output with this name.</exception>
    public static InferenceTensor Output(this InferenceResponse response, string name)
    {
        ArgumentNullException.ThrowIfNull(response);
        return response.Outputs.FirstOrDefault(o => o.Name == name)
            ?? throw new InvalidInputException(
                Invariant(
                    $"'{response.Model}@{response.Version}' returned no output '{name}'; its outputs are {string.Join(", ", response.Outputs.Select(o => o.Name))}."
                )
            );
    }
}
