using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Screening;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Work;
using OrleansMl.Hosting.Training.Jobs;
using OrleansMl.Services.Screening;
using OrleansMl.Services.Work;

namespace OrleansMl.Hosting.Training;

/// <summary>Ranks the rows of a dataset version in a worker process, on a compute slot. An identical request reuses the stored ranking.</summary>
internal sealed class ScreeningJobWork(SupervisorServices services, IGrainFactory grains)
    : IWork<ScreeningJob, ScreeningResult>,
        IDerivedWork<ScreeningJob, ScreeningResult>
{
    public static WorkTraits Traits => new() { KeepsRows = true, IsPart = true };

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> FindInputsAsync(
        ScreeningJob document,
        CancellationToken cancellationToken
    ) => Task.FromResult(ScreeningWork.InputsOf(document));

    /// <inheritdoc/>
    public async Task<ScreeningResult> RunAsync(
        WorkContext<ScreeningJob, ScreeningResult> work,
        CancellationToken stop
    )
    {
        var id = work.Document.Dataset;
        var dataset = await grains
            .GetGrain<IDatasetGrain>(id.Name)
            .GetVersionAsync(id.Version, stop)
            ?? throw new NotFoundException($"Dataset version {id} was not found.");

        using var slot = new SlotSession(services, work.Slots[0], work.Id, work.Attempt, stop);
        var job = new RowScreeningJob
        {
            Request = work.Document,
            Dataset = dataset,
            ShardPaths = await slot.Files.FetchShardsAsync(dataset),
            ImagePacks = await slot.Files.FetchImagesAsync(dataset),
            Encoders = await slot.Files.FetchAsync(
                work.Document.Encoder is { } encoder ? [encoder] : []
            ),
            EmbeddingCacheDirectory = services.Directories.Embeddings,
            EmbeddingCacheBytes = services.Options.EmbeddingCacheBytes,
        };
        var outcome = await slot.RunAsync(job, progress =>
            progress.PreparedRows is { } prepared
                ? work.ReportAsync(prepared, dataset.Rows, ProgressText.PreparedRows)
                : work.ReportAsync(progress.Step, progress.TotalSteps, "models")
        );

        await using var rows = File.OpenRead(outcome.RowsPath);
        await work.StoreAsync(ScreeningResult.RowsFile, rows);
        await using var removed = File.OpenRead(outcome.RemovedPath);
        await work.StoreAsync(ScreeningJob.RemovedFile, removed);
        return outcome.Result;
    }
}
