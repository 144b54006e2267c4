using OrleansMl.Contracts.Labeling.Manual;

namespace OrleansMl.Client.Labeling;

/// <summary>Labels dataset rows manually. The name of your API key is recorded as each label's author.</summary>
public sealed class ManualLabelsClient : IManualLabelsClient
{
    private readonly GatewayTransport _transport;

    internal ManualLabelsClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Gets the rows that the caller should label next.</summary>
    /// <param name="labeling">The labeling's name.</param>
    /// <param name="count">The number of rows, 1 to 200.</param>
    /// <param name="order">The strategy for choosing the rows to label next.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The labeling does not exist, or the cluster did not respond.</exception>
    public Task<LabelQueue> NextAsync(
        string labeling,
        int count = 10,
        LabelOrder order = LabelOrder.Active,
        CancellationToken cancellationToken = default
    ) =>
        GetAsync<LabelQueue>(
            At(labeling, "next").With("count", count).With("order", order),
            cancellationToken
        );

    /// <summary>Adds, changes or removes your own labels. The changes are stored durably before the method returns.</summary>
    /// <param name="labeling">The labeling's name.</param>
    /// <param name="changes">The label changes, 1 to 10,000, which are applied in order.</param>
    /// <param name="commandId">An idempotency key, or null to let the client generate one.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the labels may already have been stored.</param>
    /// <exception cref="OrleansMlException">
    /// A row or class is unknown (<c>invalid_input</c>), in which case no label is stored. The exception is also thrown if the cluster does
    /// not respond.
    /// </exception>
    public Task<LabelReceipt> SetAsync(
        string labeling,
        IReadOnlyList<LabelChange> changes,
        string? commandId = null,
        CancellationToken cancellationToken = default
    )
    {
        var request = new LabelChangeRequest
        {
            Changes = changes,
            CommandId = commandId ?? NewId(),
        };
        var call = At(labeling, "labels").Call(HttpMethod.Post) with
        {
            Content = GatewayContent.Json(request),
            Transfer = true,
        };
        return _transport.SendAsync<LabelReceipt>(call, cancellationToken);
    }

    /// <summary>
    /// Gets the rows that need review. These are rows with tied annotator votes, disputed labels or probably wrong labels. Set the
    /// final label of each returned row with <see cref="LabelAction.Decide"/>.
    /// </summary>
    /// <param name="labeling">The labeling's name.</param>
    /// <param name="count">The number of rows, 1 to 200.</param>
    /// <param name="part">
    /// Which block of rows to check for wrong labels, counted from 1. Each block has about 20,000 rows.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The labeling does not exist, or the cluster did not respond.</exception>
    public Task<LabelQueue> ReviewAsync(
        string labeling,
        int count = 10,
        int part = 1,
        CancellationToken cancellationToken = default
    ) =>
        GetAsync<LabelQueue>(
            At(labeling, "review").With("count", count).With("part", part),
            cancellationToken
        );

    /// <summary>Counts the labels by class and by person.</summary>
    /// <exception cref="OrleansMlException">The labeling does not exist, or the cluster did not respond.</exception>
    public Task<LabelProgress> GetProgressAsync(
        string labeling,
        CancellationToken cancellationToken = default
    ) => GetAsync<LabelProgress>(At(labeling, "progress"), cancellationToken);

    /// <summary>Measures agreement between annotators, using the rows that were labeled by more than one person.</summary>
    /// <exception cref="OrleansMlException">The labeling does not exist, or the cluster did not respond.</exception>
    public Task<LabelAgreement> GetAgreementAsync(
        string labeling,
        CancellationToken cancellationToken = default
    ) => GetAsync<LabelAgreement>(At(labeling, "agreement"), cancellationToken);

    /// <summary>Imports labels from a CSV, Excel, JSON or Parquet file. The import is atomic: it stores all of the file's labels or none.</summary>
    /// <param name="labeling">The labeling's name.</param>
    /// <param name="path">The file with the labels. The file must identify each row by a <c>row_id</c> column or by the labeling's key columns.</param>
    /// <param name="options">The options for reading the file.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the labels may already have been stored.</param>
    /// <exception cref="OrleansMlException">
    /// A row or class is unknown (<c>invalid_input</c>), in which case no label is stored. The exception is also thrown if the cluster does
    /// not respond.
    /// </exception>
    public Task<LabelReceipt> ImportAsync(
        string labeling,
        string path,
        LabelFileOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        var length = FileContent.LengthOf(path);
        var call = At(labeling, "labels")
            .Add("import")
            .With("name", Path.GetFileName(path))
            .With("column", options?.Column)
            .With("skip-unknown-rows", options?.SkipUnknownRows)
            .With("commandId", NewId())
            .WithTable(options?.Table)
            .Call(HttpMethod.Post) with
        {
            Content = () => new FileContent(path, length, _ => { }),
            Transfer = true,
        };
        return _transport.SendAsync<LabelReceipt>(call, cancellationToken);
    }

    /// <summary>Writes the manual labels to a CSV file, and returns its size in bytes.</summary>
    /// <param name="labeling">The labeling's name.</param>
    /// <param name="path">The file, which is created or replaced only when the export is complete.</param>
    /// <param name="resolved">Whether to write each row's final label instead of the label that each person gave.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The labeling does not exist, or the cluster did not respond.</exception>
    public Task<long> ExportAsync(
        string labeling,
        string path,
        bool resolved = false,
        CancellationToken cancellationToken = default
    )
    {
        var call = At(labeling, "labels").Add("export").With("resolved", resolved).Get() with
        {
            Accept = "*/*",
            Transfer = true,
        };
        return new FileDownload(_transport, call, path) { HasChecksum = false }.RunAsync(
            cancellationToken
        );
    }

    private GatewayPath At(string labeling, string resource) =>
        _transport.At("api/v1/labelings").Add(labeling, resource);

    // A silo's first request indexes the dataset, which can take longer than an ordinary call may.
    private Task<T> GetAsync<T>(GatewayPath path, CancellationToken cancellationToken) =>
        _transport.SendAsync<T>(path.Get() with { Transfer = true }, cancellationToken);

    private string NewId() => CommandId.New(_transport.Options.TimeProvider);
}
