using OrleansMl.Contracts.Models;

namespace OrleansMl.Client.Models;

/// <summary>Moves models between projects and clusters. A bundle is one file with everything needed to serve, monitor and fine-tune a version.</summary>
public sealed class BundlesClient : IBundlesClient
{
    private readonly GatewayTransport _transport;
    private readonly string? _history;

    internal BundlesClient(GatewayTransport transport, string? history = null)
    {
        _transport = transport;
        _history = history;
    }

    /// <summary>Returns a client whose imports and copies give a forecast a dataset to read its history from.</summary>
    /// <param name="dataset">A dataset of this cluster, as <c>name</c> or <c>name@version</c>. It needs the columns and the frequency of the training data.</param>
    public IBundlesClient WithHistory(string dataset)
    {
        ArgumentException.ThrowIfNullOrEmpty(dataset);
        return new BundlesClient(_transport, dataset);
    }

    /// <summary>Downloads a version as a bundle. The file is written atomically, after its SHA-256 is verified.</summary>
    /// <param name="model">The model or pipeline.</param>
    /// <param name="reference">The version, given as a version number, an alias or <c>latest</c>.</param>
    /// <param name="path">The file to write, by convention with the extension <c>.omlbundle</c>. An existing file is replaced.</param>
    /// <param name="cancellationToken">Cancels the download.</param>
    /// <returns>The file's size in bytes.</returns>
    /// <exception cref="OrleansMlException">The version does not exist, or the cluster did not respond.</exception>
    public Task<long> ExportAsync(
        string model,
        string reference,
        string path,
        CancellationToken cancellationToken = default
    )
    {
        var call = _transport
            .At("api/v1/models")
            .Add(model, "versions", reference, "bundle")
            .Get() with
        {
            Accept = "application/octet-stream",
            Transfer = true,
        };
        return new FileDownload(_transport, call, path).RunAsync(cancellationToken);
    }

    /// <summary>Registers a bundle as a model's next version. The version's notes say what the bundle left out.</summary>
    /// <param name="model">The name of a new or existing model or pipeline.</param>
    /// <param name="path">The bundle file.</param>
    /// <param name="commandId">An idempotency key; by default, a new one.</param>
    /// <param name="cancellationToken">Cancels the upload, but the version may already have been registered.</param>
    /// <exception cref="FileNotFoundException">The file does not exist.</exception>
    /// <exception cref="OrleansMlException">The bundle is damaged (<c>invalid_input</c>), it exceeds the project's quota (<c>conflict</c>), or the cluster did not respond.</exception>
    public Task<ModelVersionSnapshot> ImportAsync(
        string model,
        string path,
        string? commandId = null,
        CancellationToken cancellationToken = default
    )
    {
        var length = new FileInfo(path).Length;
        var target = _transport
            .At("api/v1/models")
            .Add(model, "bundle")
            .With("dataset", _history)
            .With("commandId", commandId ?? CommandId.New(_transport.Options.TimeProvider));
        return _transport.SendAsync<ModelVersionSnapshot>(
            target.Call(HttpMethod.Post) with
            {
                Transfer = true,
                Content = () => new FileContent(path, length, _ => { }),
            },
            cancellationToken
        );
    }

    /// <summary>Exports a version to a temporary file and imports that file.</summary>
    /// <param name="model">The model or pipeline to copy.</param>
    /// <param name="reference">The version, given as a version number, an alias or <c>latest</c>.</param>
    /// <param name="target">The name of the model that gets the copy as its next version.</param>
    /// <param name="destination">The client of another cluster, or one with another key; by default, this client.</param>
    /// <param name="cancellationToken">Cancels the transfer, but the version may already have been registered.</param>
    /// <exception cref="OrleansMlException">The export or the import failed.</exception>
    public async Task<ModelVersionSnapshot> CopyAsync(
        string model,
        string reference,
        string target,
        IBundlesClient? destination = null,
        CancellationToken cancellationToken = default
    )
    {
        var folder = Directory.CreateTempSubdirectory("oml-bundle-").FullName;
        try
        {
            var path = Path.Combine(folder, "model.omlbundle");
            await ExportAsync(model, reference, path, cancellationToken).ConfigureAwait(false);
            return await (destination ?? this)
                .ImportAsync(target, path, commandId: null, cancellationToken)
                .ConfigureAwait(false);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
