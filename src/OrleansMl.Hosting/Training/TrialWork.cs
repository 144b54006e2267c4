using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Search;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Core.Work;
using OrleansMl.Hosting.Training.Acceleration;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Search;
using OrleansMl.Services.Training;
using OrleansMl.Services.Work;

namespace OrleansMl.Hosting.Training;

/// <summary>Trains one trial of a hyperparameter search up to its next rung, on a training slot. An identical trial reuses the stored result.</summary>
internal sealed class TrialWork(
    SupervisorServices supervision,
    TrialSlots slots,
    AcceleratorMonitor devices,
    IGrainFactory grains,
    TrainingStarts starts,
    TrainingEncoders encoders,
    IInferenceEngine engine
) : IWork<TrialDocument, TrialResult>, IDerivedWork<TrialDocument, TrialResult>
{
    /// <summary>How long a cancelled trial's worker has to stop before it is killed. One that stops can do the final training, and is faster than a new one.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromMilliseconds(500);

    private readonly SupervisorServices _services = slots.Share(supervision);

    public static WorkTraits Traits =>
        new()
        {
            KeepsRows = true,
            IsPart = true,
            // A trial uses what its search uses.
            ProtectsResources = false,
        };

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> FindInputsAsync(
        TrialDocument document,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult<IReadOnlyList<string>>(
            document.Start is { } start
                ? [LineageNodeIds.Of(document.Dataset), LineageNodeIds.Of(start)]
                : [LineageNodeIds.Of(document.Dataset)]
        );

    /// <inheritdoc/>
    public async Task<bool> IsReusableAsync(TrialResult result, CancellationToken cancellationToken)
    {
        foreach (var file in new[] { result.Checkpoint, result.HeldOut }.OfType<ArtifactId>())
        {
            if (await _services.Store.FindAsync(file, cancellationToken) is null)
                return false;
        }
        return true;
    }

    /// <inheritdoc/>
    public async Task<TrialResult> RunAsync(
        WorkContext<TrialDocument, TrialResult> work,
        CancellationToken stop
    )
    {
        var document = work.Document;
        var dataset = await grains
            .GetGrain<IDatasetGrain>(document.Dataset.Name)
            .GetVersionAsync(document.Dataset.Version, stop)
            ?? throw new NotFoundException($"Dataset version {document.Dataset} was not found.");

        if (document.Sample is { } sample)
            dataset = dataset with { Shards = [sample.Shard] };

        // A slot for spare cores does not name a device.
        var slot = work.Slots[0];
        var device = AcceleratorMonitor.IsGpu(slot) ? WorkerCall.DeviceOf(slot) : "cpu:0";

        using var workerCancellation = new CancellationTokenSource();
        await using var deadline = stop.Register(() => workerCancellation.CancelAfter(StopTimeout));
        var scratch = _services.Directories.CreateScratch(work.Id, work.Attempt);
        try
        {
            using var files = new AttemptFiles(id => _services.Local.AcquireAsync(id, stop));
            var job = await files.PrepareAsync(
                new TrainingRunSpec
                {
                    Config = document.Config,
                    Name = work.Id,
                    Model = work.Id,
                    Dataset = document.Dataset,
                    Accelerator = Accelerators.OfSlot(device),
                    DefaultsRevision = document.DefaultsRevision,
                    KeepsNumericIds = document.KeepsNumericIds,
                    Encoders = await encoders.PinAsync(document.ListEncoders(), stop),
                    Start = document.Start is { } start
                        ? await starts.FindAsync($"{start}", stop)
                        : null,
                },
                dataset,
                scratch,
                device,
                _services
            );

            var checkpoint = work.Checkpoint?.Checkpoint ?? document.Checkpoint;
            job = job with
            {
                ResumeFrom = checkpoint is null ? null : await files.FetchAsync(checkpoint.Value),
                Pauses = [document.Until],
                CrossValidationOnly = !document.Measures,
                IsTrial = true,
                SampledRows = document.Sample?.RowsBySplit,
                Rival = document.Rival,
            };

            var rows = document.Sample?.Shard.Rows ?? dataset.Rows;
            var progress = new TrialProgress(work, rows, _services.Time, stop);
            var worker = RunWorkerAsync(slot, job, progress, workerCancellation, stop);
            var outcome = (TrainingOutcome)await devices.GuardAsync(device, worker, stop);
            return await CreateResultAsync(work, outcome, progress.Checkpoint) with
            {
                // The search estimates later trainings from this, and they find the embeddings cached.
                Seconds = progress.Seconds - outcome.EmbeddingSeconds,
            };
        }
        finally
        {
            Directory.Delete(scratch, recursive: true);
        }
    }

    private async Task<WorkerOutcome> RunWorkerAsync(
        string slot,
        TrainingJob job,
        TrialProgress progress,
        CancellationTokenSource kill,
        CancellationToken stop
    )
    {
        CancellationTokenRegistration stopping = default;
        try
        {
            var outcome = await WorkerCall.RunAsync(
                _services,
                slot,
                job,
                kill,
                (channel, watch) =>
                {
                    stopping = stop.Register(() => _ = RequestStopAsync(channel));
                    progress.Start();
                    return progress.HandleAsync;
                },
                lowPriority: true
            );
            stop.ThrowIfCancellationRequested();
            return outcome
                ?? throw new InvalidOperationException("The worker stopped unexpectedly.");
        }
        catch (Exception e)
            when (stop.IsCancellationRequested && e is not OperationCanceledException)
        {
            throw new OperationCanceledException("The trial was cancelled.", e, stop);
        }
        finally
        {
            await stopping.DisposeAsync();
        }
    }

    private static async Task RequestStopAsync(WorkerChannel channel)
    {
        try
        {
            await channel.SendAsync(new StopTraining(), CancellationToken.None);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // The worker has already ended its job, which the reader of its messages finds out.
        }
    }

    /// <summary>Builds the trial's result. If the worker exported a model, verifies it and measures its size and latency.</summary>
    private async Task<TrialResult> CreateResultAsync(
        WorkContext<TrialDocument, TrialResult> work,
        TrainingOutcome outcome,
        ArtifactId? checkpoint
    )
    {
        var result = new TrialResult
        {
            Evaluation = outcome.Evaluations.FirstOrDefault(e =>
                e.Split == TrialProgress.FoldSeries
            ),
            Length = outcome.Length,
            ParallelFits = outcome.FitsInParallel ? supervision.Cores : 1,
            FoldScores = outcome.FoldScores,
            IsPruned = outcome.Paused && outcome.FoldScores.Count < work.Document.Until,
            Checkpoint = outcome.Paused ? checkpoint : null,
        };
        if (outcome.HeldOutPath.Length > 0)
            result = result with
            {
                HeldOut = await TrialProgress.MoveToStoreAsync(
                    work,
                    "held-out",
                    outcome.HeldOutPath
                ),
            };

        if (outcome.OnnxPath.Length == 0)
            return result;

        await _services.ModelCheck.VerifyAsync(outcome, CancellationToken.None);
        return result with
        {
            Bytes = new FileInfo(outcome.OnnxPath).Length,
            LatencyMilliseconds = await ServedLatency.MeasureAsync(engine, outcome, _services.Time),
        };
    }
}
