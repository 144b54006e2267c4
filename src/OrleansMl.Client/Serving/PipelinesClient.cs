using OrleansMl.Contracts.Models;

namespace OrleansMl.Client.Serving;

/// <summary>Manages pipelines of several models. Call a pipeline like a model, with <see cref="OrleansMlClient.Model"/>.</summary>
public sealed class PipelinesClient : IPipelinesClient
{
    private const string Root = "api/v1/pipelines";
    private readonly GatewayTransport _transport;

    internal PipelinesClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Lists pipelines, newest first.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public IAsyncEnumerable<ModelSummary> ListAsync(
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    ) => _transport.At(Root).ListAsync<ModelSummary>(limit, cancellationToken);

    /// <summary>Validates a pipeline against the models that it names, and saves it as the next version.</summary>
    /// <param name="pipeline">The name of a new or existing pipeline, which must not be the name of a model.</param>
    /// <param name="document">The pipeline's definition as YAML or JSON, at most 64 KiB.</param>
    /// <param name="expected">
    /// Guards against concurrent edits: the save succeeds only if this version is still the newest. Pass null to skip the check. Pass 0 to require
    /// that the pipeline does not exist yet.
    /// </param>
    /// <param name="commandId">
    /// An idempotency key: a retry with the same ID gets the original response. By default, the client generates an ID and reuses it when
    /// it retries the request.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the document may already have been saved.</param>
    /// <exception cref="OrleansMlException">
    /// The document is invalid (<c>invalid_config</c>, with error locations), or the cluster did not respond. The error code is
    /// <c>conflict</c> if the pipeline's name belongs to a model, or if <paramref name="expected"/> is not the newest version.
    /// </exception>
    public Task<ModelVersionSnapshot> SaveAsync(
        string pipeline,
        string document,
        int? expected = null,
        string? commandId = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        return _transport
            .At(Root)
            .Add(pipeline)
            .With("expected", expected)
            .With("commandId", commandId ?? CommandId.New(_transport.Options.TimeProvider))
            .PutAsync<ModelVersionSnapshot>(GatewayContent.Yaml(document), cancellationToken);
    }

    /// <summary>Checks a pipeline against the models that it names, without saving the pipeline.</summary>
    /// <returns>The pipeline's inputs and outputs.</returns>
    /// <exception cref="OrleansMlException">The document is invalid (<c>invalid_config</c>, with error locations), or the cluster did not respond.</exception>
    public Task<ModelSignature> ValidateAsync(
        string document,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        return _transport
            .At(Root)
            .Add("validate")
            .PostAsync<ModelSignature>(GatewayContent.Yaml(document), cancellationToken);
    }

    /// <summary>Gets a pipeline version with the document that defines it.</summary>
    /// <param name="pipeline">The pipeline.</param>
    /// <param name="reference">
    /// The version, given as a version number, an alias or <c>latest</c>. The default is the alias <c>champion</c>. If that alias is not
    /// set, the newest version is used.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The pipeline does not exist, or the cluster did not respond.</exception>
    public Task<ModelVersionSnapshot> GetAsync(
        string pipeline,
        string? reference = null,
        CancellationToken cancellationToken = default
    ) =>
        _transport
            .At(Root)
            .Add(pipeline)
            .With("reference", reference)
            .GetAsync<ModelVersionSnapshot>(cancellationToken);
}
