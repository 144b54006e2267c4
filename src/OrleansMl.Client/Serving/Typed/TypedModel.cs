using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Client.Serving.Typed;

/// <summary>
/// A typed client for a model. The properties of <typeparamref name="TIn"/> are matched by name to the model's inputs. The properties of
/// <typeparamref name="TOut"/> are matched to its outputs in the same way. Each input object is one row. A list of objects is sent as one
/// request, with the rows along the tensors' first dimension. The client is thread-safe. Reuse one instance to avoid fetching the model's
/// signature again.
/// </summary>
/// <typeparam name="TIn">The type of an input row. Values are converted to the inputs' datatypes, and other properties are ignored.</typeparam>
/// <typeparam name="TOut">The type of an output row. The client requests a model output only if this type has a matching property.</typeparam>
public sealed class TypedModel<TIn, TOut>
{
    private readonly IInferenceClient _client;
    private readonly InferenceCallOptions _options;
    private volatile Mapping? _mapping;

    /// <summary>Creates the client without contacting the cluster.</summary>
    /// <param name="client">The client that calls the model.</param>
    /// <param name="name">The model's name.</param>
    /// <param name="options">The options for each call, or null to use the defaults.</param>
    [RequiresDynamicCode("Generates code at run time to access the properties of TIn and TOut.")]
    [RequiresUnreferencedCode("Reads the properties of TIn and TOut by reflection.")]
    public TypedModel(IInferenceClient client, string name, InferenceCallOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(name);
        _client = client;
        Name = name;
        _options = options ?? InferenceCallOptions.Default;
    }

    /// <summary>The model's name.</summary>
    public string Name { get; }

    /// <summary>Checks the input and output types against the model's signature. The first inference call also checks the types automatically.</summary>
    /// <exception cref="InvalidInputException">
    /// The input or output type does not match the model's signature. The error message names the property, what was expected and what was
    /// found.
    /// </exception>
    /// <exception cref="OrleansMlException">The model or version does not exist, or the cluster did not respond in time.</exception>
    public async Task CheckAsync(CancellationToken cancellationToken = default) =>
        await LoadAsync(cancellationToken);

    /// <summary>Runs the model on one row.</summary>
    /// <exception cref="InvalidInputException">A type or a value does not match the model's signature.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond in time.</exception>
    public async Task<TOut> InferAsync(TIn row, CancellationToken cancellationToken = default) =>
        (await InferAsync([row], cancellationToken))[0];

    /// <summary>Runs the model on rows, in one request.</summary>
    /// <param name="rows">The input rows, at least one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>One output per row, in input order.</returns>
    /// <exception cref="InvalidInputException">There are no rows, or a type or a value does not match the model's signature.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond in time.</exception>
    public async Task<IReadOnlyList<TOut>> InferAsync(
        IReadOnlyList<TIn> rows,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(rows);
        if (rows.Count == 0)
            throw new InvalidInputException($"Model '{Name}' needs 1 row or more, got none.");
        var mapping = _mapping ?? await LoadAsync(cancellationToken);
        try
        {
            return await InferAsync(mapping, rows, cancellationToken);
        }
        catch (OrleansMlException e) when (e.Code == OrleansMlErrorCodes.InvalidInput)
        {
            // Calls may now be routed to a version with a different signature.
            var now = await LoadAsync(cancellationToken);
            if (now.Version == mapping.Version)
                throw;
            return await InferAsync(now, rows, cancellationToken);
        }
    }

    private async Task<IReadOnlyList<TOut>> InferAsync(
        Mapping mapping,
        IReadOnlyList<TIn> rows,
        CancellationToken cancellationToken
    )
    {
        var response = await _client.InferAsync(
            Name,
            new InferenceRequest
            {
                Inputs = mapping.Inputs.Make(rows),
                Outputs = mapping.Outputs.Outputs,
            },
            _options,
            cancellationToken
        );
        try
        {
            return Read(mapping, response, rows.Count);
        }
        catch (InvalidOperationException e)
        {
            throw new OrleansMlException(
                null,
                OrleansMlErrorCodes.UnexpectedAnswer,
                e.Message,
                innerException: e
            );
        }
        finally
        {
            response.Release();
        }
    }

    [UnconditionalSuppressMessage(
        "AOT",
        "IL3050",
        Justification = "The constructor already warns callers that this class needs dynamic code."
    )]
    private static IReadOnlyList<TOut> Read(
        Mapping mapping,
        InferenceResponse response,
        int rows
    ) => mapping.Outputs.Make(response, rows);

    [UnconditionalSuppressMessage(
        "AOT",
        "IL3050",
        Justification = "The constructor already warns callers that this class needs dynamic code."
    )]
    [UnconditionalSuppressMessage(
        "Trimming",
        "IL2026",
        Justification = "The constructor already warns callers that this class uses reflection."
    )]
    private async Task<Mapping> LoadAsync(CancellationToken cancellationToken)
    {
        var model = await _client.DescribeAsync(Name, _options, cancellationToken);
        var created = new Mapping(
            model.Version,
            new InputMapping<TIn>(model),
            new OutputMapping<TOut>(model)
        );
        _mapping = created;
        return created;
    }

    private sealed record Mapping(
        int Version,
        InputMapping<TIn> Inputs,
        OutputMapping<TOut> Outputs
    );
}
