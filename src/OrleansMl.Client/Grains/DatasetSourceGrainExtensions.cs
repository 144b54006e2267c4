using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Sources;

namespace OrleansMl.Client.Grains;

/// <summary>
/// Imports from databases and buckets through grain calls. If a silo fails, the call is retried with the same command ID. Cancelling ends
/// only the wait.
/// </summary>
public static class DatasetSourceGrainExtensions
{
    /// <summary>Imports a SQL query or a bucket's prefix, and returns the new version once it is durable.</summary>
    public static async Task<DatasetManifest> ImportAsync(
        this IDatasetSourceGrain dataset,
        DatasetSource source,
        DatasetImportOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        options = WithCommandId(options);
        var status = await CompleteAsync(
            dataset,
            () => dataset.SubmitImportAsync(source, options, cancellationToken),
            cancellationToken
        );
        return status.Manifest!;
    }

    /// <summary>Appends the rows that a source has gained since the last sync. Only the first sync needs a request.</summary>
    public static async Task<DatasetSyncResult> SyncAsync(
        this IDatasetSourceGrain dataset,
        DatasetSyncRequest? request = null,
        CancellationToken cancellationToken = default
    )
    {
        request = (request ?? new()) with { Options = WithCommandId(request?.Options) };
        var status = await CompleteAsync(
            dataset,
            () => dataset.SubmitSyncAsync(request, cancellationToken),
            cancellationToken
        );
        return new DatasetSyncResult
        {
            Manifest = status.Manifest!,
            NewRows = status.NewRows,
            Notes = status.Notes ?? [],
        };
    }

    private static DatasetImportOptions WithCommandId(DatasetImportOptions? options) =>
        (options ?? new()) with
        {
            CommandId = options?.CommandId ?? CommandId.New(TimeProvider.System),
        };

    private static Task<DatasetImportStatus> CompleteAsync(
        IDatasetSourceGrain dataset,
        Func<Task<DatasetImportStatus>> submit,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(dataset);
        return GrainRetries.ExecuteAsync(
            async () =>
            {
                var status = await submit();
                while (status.Manifest is null)
                    status = await dataset.WaitAsync(
                        status.TaskId,
                        status.Revision,
                        cancellationToken
                    );
                return status;
            },
            cancellationToken
        );
    }
}
