using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Hosting.Training.Devices;
using OrleansMl.Services.Work;

namespace OrleansMl.Hosting.Training;

/// <summary>Runs one analysis of a model report in a worker process, on a compute slot.</summary>
internal sealed class AnalysisWork(
    SupervisorServices services,
    DeviceMonitor devices,
    IGrainFactory grains
) : IWork<AnalysisDocument, AnalysisWork.Result>
{
    /// <inheritdoc/>
    public async Task<Result> RunAsync(
        WorkContext<AnalysisDocument, Result> work,
        CancellationToken stop
    )
    {
        var slot = work.Slots[0];
        var device = DeviceMonitor.IsGpu(slot) ? WorkerCall.DeviceOf(slot) : "cpu:0";
        var scratch = services.Directories.CreateScratch(work.Id, work.Attempt);
        using var kill = CancellationTokenSource.CreateLinkedTokenSource(stop);
        try
        {
            using var files = new AttemptFiles(id => services.Local.AcquireAsync(id, kill.Token));
            var job = await PrepareAsync(work.Document, files, scratch, device, stop);

            var worker = RunWorkerAsync(services, slot, job, report: null, kill, stop);
            await devices.GuardAsync(device, worker, stop);

            await using var result = File.OpenRead(job.Analysis!.ResultPath);
            await work.StoreAsync(AnalysisDocument.ResultFile, result);
            return new Result(work.Document.Name);
        }
        finally
        {
            Directory.Delete(scratch, recursive: true);
        }
    }

    /// <summary>Runs a job that leaves its results in files, and reports each step that it completes.</summary>
    public static Task<TrainingOutcome> RunWorkerAsync(
        SupervisorServices services,
        string slot,
        AttemptInput job,
        Func<TrainingProgress, Task>? report,
        CancellationTokenSource kill,
        CancellationToken stop
    )
    {
        AttemptVerdict? verdict = null;
        return WorkerCall.RunAsync(
            services,
            slot,
            job,
            kill,
            received => verdict = received,
            (channel, process, watch) =>
                WaitForEndAsync(channel, process, watch, () => verdict, report, stop),
            givesWay: true
        );
    }

    private async Task<AttemptInput> PrepareAsync(
        AnalysisDocument document,
        AttemptFiles files,
        string scratch,
        string device,
        CancellationToken stop
    )
    {
        var version =
            await grains
                .GetGrain<IModelGrain>(document.Model.Name)
                .GetVersionAsync(document.Model.Version, stop)
            ?? throw new NotFoundException($"Model version {document.Model} was not found.");
        var dataset =
            await grains
                .GetGrain<IDatasetGrain>(document.Dataset.Name)
                .GetVersionAsync(document.Dataset.Version, stop)
            ?? throw new NotFoundException($"Dataset version {document.Dataset} was not found.");

        // The request holds the rows, so the worker gets no shards.
        return new AttemptInput
        {
            Config = version.Lineage.Config ?? "",
            DataDecides = version.Lineage.DataDecides,
            UsesRevisedDefaults = version.Lineage.UsesRevisedDefaults,
            UsesTextVocabulary = version.Lineage.UsesTextVocabulary,
            Dataset = JoinedRows.AsSource(dataset, version.Lineage.Data?.Source),
            ShardPaths = [],
            ScratchDirectory = scratch,
            Device = device,
            Threads = services.Options.Threads,
            Cores = services.Cores,
            MemoryLimitBytes = services.MemoryLimitBytes,
            Analysis = new AnalysisInput
            {
                Name = document.Name,
                RequestPath = await files.FetchAsync(document.Request),
                ResultPath = Path.Combine(scratch, AnalysisDocument.ResultFile),
                OnnxPath = await files.FetchAsync(version.Onnx),
                WeightsPath = version.Weights is { } weights
                    ? await files.FetchAsync(weights)
                    : null,
            },
        };
    }

    private static async Task<TrainingOutcome> WaitForEndAsync(
        WorkerChannel channel,
        WorkerProcess process,
        WorkerWatch watch,
        Func<AttemptVerdict?> getVerdict,
        Func<TrainingProgress, Task>? report,
        CancellationToken stop
    )
    {
        var reported = 0L;
        try
        {
            while (await channel.ReceiveAsync(CancellationToken.None) is { } message)
            {
                watch.RecordMessage(message);
                switch (message)
                {
                    case WorkerProgress { Progress: var progress }
                        when report is not null && progress.Step > reported:
                        reported = progress.Step;
                        await report(progress);
                        break;
                    case WorkerCompleted completed:
                        return completed.Outcome;
                    case WorkerFailed { Kind: WorkerFailureKind.DeviceError } failed:
                        throw new DeviceFailureException(failed.Message);

                    // An analysis is deterministic, so another attempt would fail in the same way.
                    case WorkerFailed failed:
                        throw new InvalidInputException(failed.Message);
                }
            }
        }
        catch (IOException) when (getVerdict() is not null || stop.IsCancellationRequested)
        {
            // The worker was killed; the lines below give the reason.
        }

        stop.ThrowIfCancellationRequested();
        if (getVerdict() is { Outcome: AttemptOutcome.OutOfMemory } outOfMemory)
            throw new InvalidInputException(outOfMemory.Error);
        throw new InvalidOperationException(
            getVerdict()?.Error
                ?? $"The worker process exited before the analysis finished. {string.Join(' ', process.LogTail.TakeLast(3))}"
        );
    }

    /// <summary>The task's result. The analysis's own result is its file.</summary>
    internal sealed record Result(string Analysis);
}
