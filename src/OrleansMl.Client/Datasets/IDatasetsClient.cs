using OrleansMl.Contracts.Connections;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Contracts.Effects;
using OrleansMl.Contracts.Privacy;

namespace OrleansMl.Client.Datasets;

/// <summary>The interface of <see cref="DatasetsClient"/>, for dependency injection and mocking. Later releases may add members to this interface.</summary>
public interface IDatasetsClient
{
    /// <inheritdoc cref="DatasetsClient.ImportAsync"/>
    Task<DatasetManifest> ImportAsync(
        string name,
        IReadOnlyList<string> paths,
        DatasetImportOptions? options = null,
        IProgress<DatasetImportProgress>? progress = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DatasetsClient.ListAsync"/>
    IAsyncEnumerable<DatasetSummary> ListAsync(
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DatasetsClient.GetAsync"/>
    Task<DatasetSnapshot> GetAsync(string name, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="DatasetsClient.GetVersionAsync"/>
    Task<DatasetManifest> GetVersionAsync(
        string name,
        int? version = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DatasetsClient.PreviewAsync"/>
    Task<DatasetPreview> PreviewAsync(
        string name,
        int? version = null,
        long offset = 0,
        int limit = 20,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DatasetsClient.GetImageAsync"/>
    Task<byte[]> GetImageAsync(
        string name,
        int? version,
        string sha256,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DatasetsClient.ExportAsync"/>
    Task<long> ExportAsync(
        string name,
        int? version,
        string path,
        DatasetExportOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DatasetsClient.DescribeAsync"/>
    Task<string> DescribeAsync(
        string name,
        int? version = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DatasetsClient.ExpectAsync"/>
    Task<DatasetSnapshot> ExpectAsync(
        string name,
        string? expectations,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DatasetsClient.BlockAsync"/>
    Task<DatasetSnapshot> BlockAsync(
        string name,
        int version,
        string reason,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DatasetsClient.UnblockAsync"/>
    Task<DatasetSnapshot> UnblockAsync(
        string name,
        int version,
        string reason,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DatasetsClient.DeleteAsync"/>
    Task DeleteAsync(
        string name,
        int? version = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DatasetsClient.SetPrivacyAsync"/>
    Task<DatasetPrivacy> SetPrivacyAsync(
        string name,
        PrivacyPolicy policy,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DatasetsClient.GetPrivacyAsync"/>
    Task<DatasetPrivacy> GetPrivacyAsync(
        string name,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DatasetsClient.LiftPrivacyAsync"/>
    Task<DatasetPrivacy> LiftPrivacyAsync(
        string name,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DatasetsClient.ImportSourceAsync"/>
    Task<DatasetManifest> ImportSourceAsync(
        string name,
        DatasetSource source,
        DatasetImportOptions? options = null,
        IProgress<DatasetImportProgress>? progress = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DatasetsClient.SyncAsync"/>
    Task<DatasetSyncResult> SyncAsync(
        string name,
        DatasetSyncRequest? request = null,
        IProgress<DatasetImportProgress>? progress = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DatasetsClient.ListConnectionsAsync"/>
    Task<IReadOnlyList<ConnectionSummary>> ListConnectionsAsync(
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DatasetsClient.TestConnectionAsync"/>
    Task<ConnectionSummary> TestConnectionAsync(
        string connection,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DatasetsClient.CheckImportAsync"/>
    Task<ChangePreview> CheckImportAsync(
        string name,
        IReadOnlyList<string> paths,
        DatasetImportOptions? options = null,
        CancellationToken cancellationToken = default
    );
}
