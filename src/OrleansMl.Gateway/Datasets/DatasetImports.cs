using Microsoft.Extensions.Hosting;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Work;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Work;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Submits an import and waits for it. The import is cancelled if the caller disconnects, but survives the death of a silo.</summary>
internal sealed class DatasetImports(
    ImportTasks imports,
    IHostApplicationLifetime lifetime,
    TimeProvider time
)
{
    /// <param name="spec">The files and how to read them.</param>
    /// <param name="by">Who asks.</param>
    public async Task<DatasetSyncResult> ImportAsync(
        ImportSpec spec,
        string by,
        Action<DatasetImportProgress>? report,
        CancellationToken cancellationToken
    )
    {
        var work = imports.GetTask(spec);
        try
        {
            var seen = await imports.SubmitAsync(spec, by, cancellationToken);
            while (!WorkStateMachine.HasEnded(seen.Phase))
            {
                if (lifetime.ApplicationStopping.IsCancellationRequested)
                    throw new UnavailableException(
                        $"This silo is shutting down. The import continues as task '{seen.Id}'; repeat the same request to wait for it."
                    );
                if (seen.Progress is { } progress)
                    report?.Invoke(
                        new DatasetImportProgress(
                            progress.Counts.GetValueOrDefault(ImportWork.Rows),
                            progress.Unit == ImportWork.Rows ? 0 : progress.Done,
                            progress.Total ?? 0
                        )
                    );
                seen = await RetryAsync(() => work.WaitAsync(seen.Revision, cancellationToken));
            }
            return await imports.GetResultAsync(seen, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await RetryAsync(async () => await work.CancelAsync(CancellationToken.None));
            throw;
        }
    }

    private Task<WorkSnapshot> RetryAsync(Func<Task<WorkSnapshot?>> call) =>
        GrainRetry.CallAsync(
            async () =>
                await call() ?? throw new NotFoundException("The import task no longer exists."),
            time,
            CancellationToken.None
        );
}
