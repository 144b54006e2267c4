using OrleansMl.Contracts.Models;

namespace OrleansMl.Client.Models;

/// <inheritdoc cref="BundlesClient"/>
public interface IBundlesClient
{
    /// <inheritdoc cref="BundlesClient.WithHistory"/>
    IBundlesClient WithHistory(string dataset);

    /// <inheritdoc cref="BundlesClient.ExportAsync"/>
    Task<long> ExportAsync(
        string model,
        string reference,
        string path,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="BundlesClient.ImportAsync"/>
    Task<ModelVersionSnapshot> ImportAsync(
        string model,
        string path,
        string? commandId = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="BundlesClient.CopyAsync"/>
    Task<ModelVersionSnapshot> CopyAsync(
        string model,
        string reference,
        string target,
        IBundlesClient? destination = null,
        CancellationToken cancellationToken = default
    );
}
