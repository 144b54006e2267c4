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
    /// <param name="pipeline">The pipeline's name; it may be new, and must not be a model's name.</param>
    /// <param name="document">YAML or JSON, at most 64 KiB.</param>
    /// <param name="expected">If given, the pipeline is saved only if this is its newest version (0: it does not exist).</param>
    /// <param name="commandId">A retry with the same ID gets the original response. Default: a new ID, reused for all attempts.</param>
    /// <param name="cancellationToken">Cancels the wait; the document may have been saved.</param>
    /// <exception cref="OrleansMlException">The document is invalid (<c>invalid_config</c>, with error locations), the name belongs to a model or <paramref name="expected"/> is not the newest version (<c>conflict</c>), or the cluster did not respond.</exception>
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

    /// <summary>Checks a pipeline against the models that it names; nothing is saved.</summary>
    /// <returns>The pipeline's inputs and outputs.</returns>
    /// <exception cref="OrleansMlException"><c>invalid_config</c> with error locations in the document. Also thrown if the server does not respond.</exception>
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

    /// <summary>Gets a pipeline version with its document.</summary>
    /// <param name="pipeline">The pipeline.</param>
    /// <param name="reference">A version number, an alias or <c>latest</c>. Default: the alias <c>champion</c> where it exists, else the newest.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">No such pipeline, or no response.</exception>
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
