using System.Globalization;
using OrleansMl.Contracts.Connections;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Contracts.Effects;
using OrleansMl.Contracts.Privacy;

namespace OrleansMl.Client.Datasets;

/// <summary>Manages datasets.</summary>
public sealed class DatasetsClient : IDatasetsClient
{
    /// <summary>The maximum number of rows in a preview.</summary>
    public const int MaxPreviewRows = 100;

    private readonly GatewayTransport _transport;

    internal DatasetsClient(GatewayTransport transport) => _transport = transport;

    /// <summary>
    /// Uploads files and imports them as a new dataset version. The version is stored durably before the method returns. Files of any size
    /// are streamed, not loaded into memory.
    /// </summary>
    /// <param name="name">The name of a new or existing dataset.</param>
    /// <param name="paths">
    /// The paths of the local files to import. The name of an IDX (MNIST) file must indicate both its content (images or labels) and its
    /// split (training or test). A folder or ZIP file holds a Delta Lake table, table files with Hive-style partitions, or images with one subfolder per class. If a column of a CSV or JSON table has the
    /// type <see cref="ColumnKind.ImageFile"/>, the files that it names are uploaded too.
    /// </param>
    /// <param name="options">
    /// The import options: file format, splits, column types and append mode. If the options have no command ID, the client generates one
    /// and uses it for every retry.
    /// </param>
    /// <param name="progress">Receives the number of bytes sent and rows read.</param>
    /// <param name="cancellationToken">Cancels the import unless it was already committed.</param>
    /// <exception cref="FileNotFoundException">A file does not exist.</exception>
    /// <exception cref="Contracts.InvalidInputException">A path is inside a Delta Lake table, or belongs to an Iceberg or Hudi table.</exception>
    /// <exception cref="OrleansMlException">A file is invalid (<c>invalid_input</c>) or too large (<c>body_too_large</c>), storage is full (<c>storage_full</c>), or the call failed for another reason.</exception>
    public async Task<DatasetManifest> ImportAsync(
        string name,
        IReadOnlyList<string> paths,
        DatasetImportOptions? options = null,
        IProgress<DatasetImportProgress>? progress = null,
        CancellationToken cancellationToken = default
    )
    {
        using var files = new ImportFiles();
        await files.AddAsync(
            paths,
            await HasImagePathsAsync(name, paths, options ?? new(), cancellationToken),
            cancellationToken
        );
        var upload = new DatasetUpload(
            _transport,
            Path(name).Add("import").Call(HttpMethod.Post),
            files.Files,
            WithCommandId(options),
            progress
        );
        return await upload.RunAsync(cancellationToken);
    }

    /// <summary>Reads files as <see cref="ImportAsync"/> does, and shows how they would affect the dataset's dependents. Nothing is stored.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public async Task<ChangePreview> CheckImportAsync(
        string name,
        IReadOnlyList<string> paths,
        DatasetImportOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        options ??= new();
        using var files = new ImportFiles();
        await files.AddAsync(
            paths,
            await HasImagePathsAsync(name, paths, options, cancellationToken),
            cancellationToken
        );
        var call = Path(name).Add("import", "check").Call(HttpMethod.Post);
        return await new DatasetUpload(
            _transport,
            call,
            files.Files,
            options,
            progress: null
        ).CheckAsync(cancellationToken);
    }

    /// <summary>Imports a SQL query or a bucket's prefix as a new version. The cluster reads the source directly.</summary>
    /// <exception cref="OrleansMlException">The query is invalid (<c>invalid_input</c>), or the connection is unknown (<c>not_found</c>) or failed (<c>conflict</c>).</exception>
    public async Task<DatasetManifest> ImportSourceAsync(
        string name,
        DatasetSource source,
        DatasetImportOptions? options = null,
        IProgress<DatasetImportProgress>? progress = null,
        CancellationToken cancellationToken = default
    )
    {
        var request = new SourceImportRequest { Source = source, Options = WithCommandId(options) };
        var call = Path(name).Add("import-source").Call(HttpMethod.Post) with
        {
            Content = GatewayContent.Json(request),
        };
        return (
            await ImportEvents.FollowAsync(_transport, call, progress, cancellationToken)
        ).Manifest;
    }

    /// <summary>Appends the rows that a source has gained since the last sync, and removes those that a bucket has lost. Only the first sync needs a request.</summary>
    /// <exception cref="OrleansMlException">As for <see cref="ImportSourceAsync"/>, or the source differs from that of the last sync (<c>conflict</c>).</exception>
    public Task<DatasetSyncResult> SyncAsync(
        string name,
        DatasetSyncRequest? request = null,
        IProgress<DatasetImportProgress>? progress = null,
        CancellationToken cancellationToken = default
    )
    {
        request = (request ?? new()) with { Options = WithCommandId(request?.Options) };
        var call = Path(name).Add("sync").Call(HttpMethod.Post) with
        {
            Content = GatewayContent.Json(request),
        };
        return ImportEvents.FollowAsync(_transport, call, progress, cancellationToken);
    }

    /// <summary>Lists the databases and buckets that your projects may use.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public Task<IReadOnlyList<ConnectionSummary>> ListConnectionsAsync(
        CancellationToken cancellationToken = default
    ) =>
        _transport
            .At("api/v1/connections")
            .GetAsync<IReadOnlyList<ConnectionSummary>>(cancellationToken);

    /// <summary>Checks that a silo can connect and authenticate.</summary>
    /// <exception cref="OrleansMlException">The connection is unknown (<c>not_found</c>) or failed (<c>conflict</c>).</exception>
    public Task<ConnectionSummary> TestConnectionAsync(
        string connection,
        CancellationToken cancellationToken = default
    )
    {
        var call = _transport
            .At("api/v1/connections")
            .Add(connection, "test")
            .Call(HttpMethod.Post);
        return _transport.SendAsync<ConnectionSummary>(
            call with
            {
                Transfer = true,
            },
            cancellationToken
        );
    }

    /// <summary>Lists datasets, newest first.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public IAsyncEnumerable<DatasetSummary> ListAsync(
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    ) => _transport.At("api/v1/datasets").ListAsync<DatasetSummary>(limit, cancellationToken);

    /// <summary>Gets a dataset with its versions.</summary>
    /// <exception cref="OrleansMlException">The dataset does not exist, or the cluster did not respond.</exception>
    public Task<DatasetSnapshot> GetAsync(
        string name,
        CancellationToken cancellationToken = default
    ) => Path(name).GetAsync<DatasetSnapshot>(cancellationToken);

    /// <summary>Gets the manifest that describes a dataset version.</summary>
    /// <param name="name">The dataset.</param>
    /// <param name="version">The version number, or null for the newest version.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The version does not exist, or the cluster did not respond.</exception>
    public Task<DatasetManifest> GetVersionAsync(
        string name,
        int? version = null,
        CancellationToken cancellationToken = default
    ) => Version(name, version).GetAsync<DatasetManifest>(cancellationToken);

    /// <summary>Gets a page of a dataset version's rows from all splits, in the order in which the rows are stored.</summary>
    /// <param name="name">The dataset.</param>
    /// <param name="version">The version number, or null for the newest version.</param>
    /// <param name="offset">The number of rows to skip.</param>
    /// <param name="limit">The maximum number of rows to return, from 1 to <see cref="MaxPreviewRows"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The version does not exist, or the cluster did not respond.</exception>
    public Task<DatasetPreview> PreviewAsync(
        string name,
        int? version = null,
        long offset = 0,
        int limit = 20,
        CancellationToken cancellationToken = default
    ) =>
        Version(name, version)
            .Add("rows")
            .With("offset", offset)
            .With("limit", limit)
            .GetAsync<DatasetPreview>(cancellationToken);

    /// <summary>Downloads an image file as it was imported.</summary>
    /// <param name="name">The dataset.</param>
    /// <param name="version">The version, or null for the latest.</param>
    /// <param name="sha256">A row's value in a column of image files.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The version has no such image, or the cluster did not respond.</exception>
    public async Task<byte[]> GetImageAsync(
        string name,
        int? version,
        string sha256,
        CancellationToken cancellationToken = default
    )
    {
        var call = Version(name, version).Add("images", sha256).Get() with
        {
            Accept = "application/octet-stream",
            Transfer = true,
        };
        using var response = await _transport.SendAsync(call, cancellationToken);
        return await response.Content.ReadAsByteArrayAsync(cancellationToken);
    }

    /// <summary>Downloads a version, or one of its splits, as a Parquet or CSV file. The target file is created or replaced only when the download is complete.</summary>
    /// <param name="name">The dataset.</param>
    /// <param name="version">The version's number, or null for the newest version.</param>
    /// <param name="path">The file to write.</param>
    /// <param name="options">The file format and the rows to export, or null to export all rows as Parquet.</param>
    /// <param name="cancellationToken">Cancels the download and removes the incomplete file.</param>
    /// <returns>The file's size in bytes.</returns>
    /// <exception cref="OrleansMlException">
    /// The split is empty, or you requested CSV for a dataset that contains long vectors or raw pixels (<c>invalid_input</c>). The exception is also
    /// thrown if the version does not exist or the cluster does not respond.
    /// </exception>
    public Task<long> ExportAsync(
        string name,
        int? version,
        string path,
        DatasetExportOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        var call = Version(name, version)
            .Add("export")
            .With("format", options?.Format is DatasetExportFormat.Csv ? "csv" : "parquet")
            .With("split", options?.Split)
            .With("split-column", options?.SplitColumn)
            .Get() with
        {
            Accept = "*/*",
            Transfer = true,
        };
        return new FileDownload(_transport, call, path) { HasChecksum = false }.RunAsync(
            cancellationToken
        );
    }

    /// <summary>
    /// Generates expectations (data validation rules) from the rows of a dataset version. The rules are returned as YAML for you to review.
    /// To validate future imports against the rules, pass the YAML to <c>ExpectAsync</c>.
    /// </summary>
    /// <param name="name">The dataset.</param>
    /// <param name="version">The version number, or null for the newest version.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The version does not exist, or the cluster did not respond.</exception>
    public async Task<string> DescribeAsync(
        string name,
        int? version = null,
        CancellationToken cancellationToken = default
    )
    {
        using var result = await _transport.SendAsync(
            Version(name, version).Add("expectations").Get() with
            {
                Accept = "application/yaml",
                Transfer = true,
            },
            cancellationToken
        );
        return await result.Content.ReadAsStringAsync(cancellationToken);
    }

    /// <summary>Sets the expectations (data validation rules) against which all future imports are validated.</summary>
    /// <param name="name">The dataset.</param>
    /// <param name="expectations">The expectations as YAML, or null to stop validating new rows.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the expectations may already have been saved.</param>
    /// <exception cref="OrleansMlException">
    /// The expectations are invalid (<c>invalid_config</c>, with the location of each error). The exception is also thrown if the dataset
    /// does not exist or the cluster does not respond.
    /// </exception>
    public Task<DatasetSnapshot> ExpectAsync(
        string name,
        string? expectations,
        CancellationToken cancellationToken = default
    )
    {
        var path = Path(name).Add("expectations");
        return expectations is null
            ? path.DeleteAsync<DatasetSnapshot>(cancellationToken)
            : path.PutAsync<DatasetSnapshot>(GatewayContent.Yaml(expectations), cancellationToken);
    }

    /// <summary>Protects a dataset with differential privacy, or replaces the privacy policy of a dataset that is already private. The dataset need not exist yet.</summary>
    /// <param name="name">The dataset.</param>
    /// <param name="policy">The privacy policy. It sets the budget and lists what is publicly known about the columns, such as their ranges.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the policy may already have been saved.</param>
    /// <exception cref="OrleansMlException">
    /// The dataset was already used without differential privacy, or the new budget is smaller than the amount already spent
    /// (<c>conflict</c>). The exception is also thrown if the policy is invalid or the cluster does not respond.
    /// </exception>
    public Task<DatasetPrivacy> SetPrivacyAsync(
        string name,
        PrivacyPolicy policy,
        CancellationToken cancellationToken = default
    ) =>
        Path(name)
            .Add("privacy")
            .PutAsync<DatasetPrivacy>(GatewayContent.Json(policy), cancellationToken);

    /// <summary>Gets a dataset's privacy budget and the record of how the budget was spent.</summary>
    /// <exception cref="OrleansMlException">No privacy budget was ever set for the dataset, or the cluster did not respond.</exception>
    public Task<DatasetPrivacy> GetPrivacyAsync(
        string name,
        CancellationToken cancellationToken = default
    ) => Path(name).Add("privacy").GetAsync<DatasetPrivacy>(cancellationToken);

    /// <summary>
    /// Turns off differential privacy for a dataset, so that its rows can be read again. The dataset remembers how much of its privacy
    /// budget was spent.
    /// </summary>
    /// <exception cref="OrleansMlException">No privacy budget was ever set for the dataset, or the cluster did not respond.</exception>
    public Task<DatasetPrivacy> LiftPrivacyAsync(
        string name,
        CancellationToken cancellationToken = default
    ) => Path(name).Add("privacy").DeleteAsync<DatasetPrivacy>(cancellationToken);

    /// <summary>
    /// Blocks a dataset version, so that training and scoring do not use its rows. If newer versions also contain those rows, the call creates a new version without them.
    /// </summary>
    /// <param name="name">The dataset.</param>
    /// <param name="version">The version.</param>
    /// <param name="reason">The reason, which is stored with the decision.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the version may already have been blocked.</param>
    /// <returns>The updated dataset, whose <see cref="DatasetSnapshot.Note"/> describes how the call affected the dataset's rows.</returns>
    /// <exception cref="OrleansMlException">The version does not exist, or the cluster did not respond.</exception>
    public Task<DatasetSnapshot> BlockAsync(
        string name,
        int version,
        string reason,
        CancellationToken cancellationToken = default
    ) => SendVerdictAsync(name, version, isBlocked: true, reason, cancellationToken);

    /// <summary>Unblocks a version and adds its rows back to the dataset, without duplicating them.</summary>
    /// <param name="name">The dataset.</param>
    /// <param name="version">The version.</param>
    /// <param name="reason">The reason, which is stored with the decision.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the version may already have been unblocked.</param>
    /// <returns>The updated dataset, whose <see cref="DatasetSnapshot.Note"/> describes how the call affected the dataset's rows.</returns>
    /// <exception cref="OrleansMlException">
    /// The version's rows can no longer be added to the dataset (<c>conflict</c>). The exception is also thrown if the version does not
    /// exist or the cluster does not respond.
    /// </exception>
    public Task<DatasetSnapshot> UnblockAsync(
        string name,
        int version,
        string reason,
        CancellationToken cancellationToken = default
    ) => SendVerdictAsync(name, version, isBlocked: false, reason, cancellationToken);

    /// <summary>Deletes a version, or the whole dataset.</summary>
    /// <param name="name">The dataset.</param>
    /// <param name="version">The number of the version to delete, or null to delete the whole dataset.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the deletion may already have been applied.</param>
    /// <exception cref="OrleansMlException">
    /// A run or model version still uses the dataset version (<c>conflict</c>). The exception is also thrown if the version does not exist
    /// or the cluster does not respond.
    /// </exception>
    public async Task DeleteAsync(
        string name,
        int? version = null,
        CancellationToken cancellationToken = default
    )
    {
        var path = version is null ? Path(name) : Version(name, version);
        await path.DeleteAsync(cancellationToken);
    }

    private Task<DatasetSnapshot> SendVerdictAsync(
        string name,
        int version,
        bool isBlocked,
        string reason,
        CancellationToken cancellationToken
    ) =>
        _transport.SendAsync<DatasetSnapshot>(
            Version(name, version).Add("verdict").Call(HttpMethod.Post) with
            {
                Content = GatewayContent.Json(
                    new VerdictRequest { IsBlocked = isBlocked, Reason = reason }
                ),
                // A new version's statistics are computed from all its rows.
                Transfer = true,
            },
            cancellationToken
        );

    private async Task<bool> HasImagePathsAsync(
        string name,
        IReadOnlyList<string> paths,
        DatasetImportOptions options,
        CancellationToken cancellationToken
    ) =>
        ImportFiles.DeclaresImages(options)
        || (
            options.Append
            && paths.Any(ImagePaths.AreMentionedIn)
            && (await GetVersionAsync(name, version: null, cancellationToken)).Schema.Any(column =>
                column.Kind is ColumnKind.ImageFile
            )
        );

    private DatasetImportOptions WithCommandId(DatasetImportOptions? options) =>
        (options ?? new()) with
        {
            CommandId = options?.CommandId ?? CommandId.New(_transport.Options.TimeProvider),
        };

    private GatewayPath Path(string name) => _transport.At("api/v1/datasets").Add(name);

    private GatewayPath Version(string name, int? version) =>
        Path(name).Add("versions", version?.ToString(CultureInfo.InvariantCulture) ?? "latest");
}
