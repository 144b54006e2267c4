using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Screening;
using OrleansMl.Core.Training;
using OrleansMl.Core.Work;
using OrleansMl.Services.Screening;
using OrleansMl.Services.Work;

namespace OrleansMl.Hosting.Training;

/// <summary>Ranks the rows of a dataset version in a worker process, on a compute slot. An identical request reuses the stored ranking.</summary>
internal sealed class ScreeningJobWork(SupervisorServices services, IGrainFactory grains)
    : IWork<ScreeningJob, ScreeningResult>,
        IDerivedWork<ScreeningJob, ScreeningResult>
{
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
        var dataset =
            await grains.GetGrain<IDatasetGrain>(id.Name).GetVersionAsync(id.Version, stop)
            ?? throw new NotFoundException($"Dataset version {id} was not found.");

        var scratch = services.Directories.CreateScratch(work.Id, work.Attempt);
        using var kill = CancellationTokenSource.CreateLinkedTokenSource(stop);
        try
        {
            using var files = new AttemptFiles(artifact =>
                services.Local.AcquireAsync(artifact, kill.Token)
            );
            List<string> paths = [];
            foreach (var shard in dataset.Shards)
                paths.Add(await files.FetchAsync(shard.Artifact));

            var job = new AttemptInput
            {
                Config = "",
                Dataset = dataset,
                ShardPaths = paths,
                ImagePacks = await files.FetchImagesAsync(dataset),
                ScratchDirectory = scratch,
                Device = "cpu:0",
                Threads = services.Options.Threads,
                Cores = services.Cores,
                MemoryLimitBytes = services.MemoryLimitBytes,
                Screening = work.Document,
                Encoders = work.Document.Encoder is { } encoder
                    ? [new(encoder, await files.FetchAsync(encoder.Onnx))]
                    : [],
                EmbeddingCacheDirectory = services.Directories.Embeddings,
                EmbeddingCacheBytes = services.Options.EmbeddingCacheBytes,
            };
            await AnalysisWork.RunWorkerAsync(
                services,
                work.Slots[0],
                job,
                progress => work.ReportAsync(progress.Step, progress.TotalSteps, "models"),
                kill,
                stop
            );

            foreach (var name in (string[])[ScreeningResult.RowsFile, ScreeningJob.RemovedFile])
            {
                await using var file = File.OpenRead(Path.Combine(scratch, name));
                await work.StoreAsync(name, file);
            }
            var result = await File.ReadAllTextAsync(
                Path.Combine(scratch, ScreeningJob.ResultFile),
                stop
            );
            return JsonSerializer.Deserialize<ScreeningResult>(result, ContractsJson.Options)!;
        }
        finally
        {
            Directory.Delete(scratch, recursive: true);
        }
    }
}
