using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Search;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Core.Work;
using OrleansMl.Hosting.Training.Devices;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Search;
using OrleansMl.Services.Training;
using OrleansMl.Services.Work;

namespace OrleansMl.Hosting.Training;

/// <summary>Trains one trial of a hyperparameter search up to its next rung, on a training slot. An identical trial reuses the stored result.</summary>
internal sealed class TrialWork(
    SupervisorServices supervision,
    TrialSlots slots,
    DeviceMonitor devices,
    IGrainFactory grains,
    TrainingStarts starts,
    TrainingEncoders encoders,
    IInferenceEngine engine
) : IWork<TrialDocument, TrialResult>, IDerivedWork<TrialDocument, TrialResult>
{
    private const string FoldSeries = "cross_validation";

    /// <summary>How often a running trial stores the scores of its finished folds. Shorter trials report only their result.</summary>
    private static readonly TimeSpan ScoreReportPeriod = TimeSpan.FromSeconds(1);

    /// <summary>How long a cancelled trial's worker has to stop before it is killed. One that stops can do the final training, and is faster than a new one.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromMilliseconds(500);

    private readonly SupervisorServices _services = slots.Share(supervision);

    public static WorkTraits Traits =>
        new()
        {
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
        var dataset =
            await grains
                .GetGrain<IDatasetGrain>(document.Dataset.Name)
                .GetVersionAsync(document.Dataset.Version, stop)
            ?? throw new NotFoundException($"Dataset version {document.Dataset} was not found.");

        // A slot for spare cores does not name a device.
        var slot = work.Slots[0];
        var device = DeviceMonitor.IsGpu(slot) ? WorkerCall.DeviceOf(slot) : "cpu:0";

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
                    DataDecides = true,
                    UsesRevisedDefaults = true,
                    UsesTextVocabulary = document.UsesTextVocabulary,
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
                Rival = document.Rival,
            };

            AttemptVerdict? verdict = null;
            var worker = WorkerCall.RunAsync(
                _services,
                slot,
                job,
                workerCancellation,
                received => verdict = received,
                (channel, process, watch) =>
                    ReadWorkerMessagesAsync(
                        work,
                        dataset.Rows,
                        channel,
                        process,
                        watch,
                        () => verdict,
                        stop
                    ),
                lowPriority: true
            );
            var result = await devices.GuardAsync(device, worker, stop);
            return result ?? throw new OperationCanceledException(stop);
        }
        finally
        {
            Directory.Delete(scratch, recursive: true);
        }
    }

    /// <summary>Handles the worker's messages until the trial completes or fails. Returns null if the worker stopped on request.</summary>
    private async Task<TrialResult?> ReadWorkerMessagesAsync(
        WorkContext<TrialDocument, TrialResult> work,
        long rows,
        WorkerChannel channel,
        WorkerProcess process,
        WorkerWatch watch,
        Func<AttemptVerdict?> getVerdict,
        CancellationToken stop
    )
    {
        var startedAt = _services.Time.GetTimestamp();
        var reportedAt = startedAt;
        ArtifactId? checkpoint = null;
        List<IReadOnlyDictionary<string, double>> folds = [];

        // A resumed worker does not report its earlier folds again.
        var isResumed = (work.Checkpoint?.Checkpoint ?? work.Document.Checkpoint) is not null;
        await using var stopping = stop.Register(() => _ = RequestStopAsync(channel));
        try
        {
            while (await channel.ReceiveAsync(CancellationToken.None) is { } message)
            {
                watch.RecordMessage(message);
                switch (message)
                {
                    case WorkerCompleted
                    or WorkerFailed { Kind: WorkerFailureKind.Stopped }
                        when stop.IsCancellationRequested:
                        return null;
                    case WorkerFailed when stop.IsCancellationRequested:
                        // Throwing discards the worker, which must not be reused after a failure.
                        throw new OperationCanceledException(stop);
                    case not null when stop.IsCancellationRequested:
                        break;
                    case WorkerProgress { Progress.PreparedRows: { } prepared, Points: [] }:
                        await work.ReportAsync(prepared, rows, ProgressText.PreparedRows);
                        break;
                    case WorkerProgress { Points: var points }
                        when _services.Time.GetElapsedTime(startedAt) < ScoreReportPeriod:
                        AddFolds(points);
                        break;
                    case WorkerProgress { Progress: { } progress, Points: var points }:
                        await work.ReportAsync(
                            progress.Step,
                            progress.TotalSteps,
                            "steps",
                            AddFolds(points) ? PartialResult() : null
                        );
                        break;
                    case WorkerCheckpoint written:
                        checkpoint = await MoveToStoreAsync(work, "checkpoint", written.Path);
                        await work.ReportAsync(written.Step, null, "steps", PartialResult());
                        break;
                    case WorkerCompleted { Outcome: TrainingOutcome outcome }:
                        return await CreateResultAsync(work, outcome, checkpoint) with
                        {
                            // The search estimates later trainings from this, and they find the embeddings cached.
                            Seconds =
                                _services.Time.GetElapsedTime(startedAt).TotalSeconds
                                - outcome.EmbeddingSeconds,
                        };
                    case WorkerFailed { Kind: WorkerFailureKind.DeviceError } failed:
                        throw new DeviceFailureException(failed.Message);
                    case WorkerFailed
                    {
                        Kind: WorkerFailureKind.InvalidInput or WorkerFailureKind.OutOfMemory
                    } failed:
                        throw new InvalidInputException(failed.Message);
                    case WorkerFailed failed:
                        throw new InvalidOperationException(failed.Message);
                }
            }
        }
        catch (IOException) when (getVerdict() is not null || stop.IsCancellationRequested)
        {
            // The supervisor killed the worker; the verdict below gives the reason.
        }

        stop.ThrowIfCancellationRequested();
        if (getVerdict() is { Outcome: AttemptOutcome.OutOfMemory } outOfMemory)
        {
            // Reported as invalid input so that the trial is not retried.
            throw new InvalidInputException(outOfMemory.Error);
        }

        throw new InvalidOperationException(
            getVerdict()?.Error
                ?? $"The worker process exited before training finished. {string.Join(' ', process.LogTail.TakeLast(3))}"
        );

        // Returns whether there are new scores that are due to be stored.
        bool AddFolds(IReadOnlyList<MetricPoint> points)
        {
            var before = folds.Count;
            if (!isResumed)
                folds.AddRange(points.Where(p => p.Series == FoldSeries).Select(p => p.Values));
            if (
                folds.Count == before
                || _services.Time.GetElapsedTime(reportedAt) < ScoreReportPeriod
            )
                return false;

            reportedAt = _services.Time.GetTimestamp();
            return true;
        }

        TrialResult PartialResult() =>
            new()
            {
                Checkpoint = checkpoint,
                FoldScores = folds,
                Seconds = _services.Time.GetElapsedTime(startedAt).TotalSeconds,
            };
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
            Evaluation = outcome.Evaluations.FirstOrDefault(e => e.Split == FoldSeries),
            Length = outcome.Length,
            ParallelFits = outcome.FitsInParallel ? supervision.Cores : 1,
            FoldScores = outcome.FoldScores,
            IsPruned = outcome.Paused && outcome.FoldScores.Count < work.Document.Until,
            Checkpoint = outcome.Paused ? checkpoint : null,
        };
        if (outcome.HeldOutPath.Length > 0)
            result = result with
            {
                HeldOut = await MoveToStoreAsync(work, "held-out", outcome.HeldOutPath),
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

    private static async Task<ArtifactId> MoveToStoreAsync(
        WorkContext<TrialDocument, TrialResult> work,
        string name,
        string path
    )
    {
        ArtifactId id;
        await using (var file = File.OpenRead(path))
            id = await work.StoreAsync(name, file);
        File.Delete(path);
        return id;
    }
}
