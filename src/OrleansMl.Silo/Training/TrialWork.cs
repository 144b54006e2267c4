using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Search;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Core.Work;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Search;
using OrleansMl.Services.Work;

namespace OrleansMl.Silo.Training;

/// <summary>Trains one way that a search tries, up to its next rung, on a slot that trains. The same again finds what came of it.</summary>
internal sealed class TrialWork(
    SupervisorServices supervision,
    TrialSlots slots,
    IGrainFactory grains,
    IInferenceEngine engine
) : IWork<TrialDocument, TrialResult>, IDerivedWork<TrialDocument, TrialResult>
{
    /// <summary>They run on cpus alone, on compute slots or beside them.</summary>
    private const string Device = "cpu:0";

    private readonly SupervisorServices _services = slots.Share(supervision);

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> FindInputsAsync(
        TrialDocument document,
        CancellationToken cancellationToken
    ) => Task.FromResult<IReadOnlyList<string>>([Things.Of(document.Dataset)]);

    /// <inheritdoc/>
    public async Task<bool> IsThereAsync(TrialResult result, CancellationToken cancellationToken)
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
        var ask = work.Document;
        var dataset =
            await grains
                .GetGrain<IDatasetGrain>(ask.Dataset.Name)
                .GetVersionAsync(ask.Dataset.Version, stop)
            ?? throw new NotFoundException($"Dataset version {ask.Dataset} was not found.");
        using var kill = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var scratch = _services.Directories.CreateScratch(work.Id, work.Attempt);
        try
        {
            using var files = new AttemptFiles(id => _services.Local.AcquireAsync(id, kill.Token));
            var job = await files.PrepareAsync(
                new TrainingRunSpec
                {
                    Config = ask.Config,
                    Name = work.Id,
                    Model = work.Id,
                    Dataset = ask.Dataset,
                    Accelerator = "cpu",
                    DataDecides = true,
                },
                dataset,
                scratch,
                Device,
                _services
            );
            var checkpoint = work.Checkpoint?.Checkpoint ?? ask.Checkpoint;
            job = job with
            {
                ResumeFrom = checkpoint is null ? null : await files.FetchAsync(checkpoint.Value),
                Pauses = [ask.Until],
                JudgesOnly = !ask.Measures,
                IsTrial = true,
            };
            AttemptVerdict? verdict = null;
            return await WorkerCall.RunAsync(
                _services,
                work.Slots[0],
                job,
                kill,
                refused => verdict = refused,
                (channel, process, watch) =>
                    FollowAsync(work, channel, process, watch, () => verdict),
                givesWay: true
            );
        }
        finally
        {
            Directory.Delete(scratch, recursive: true);
        }
    }

    private async Task<TrialResult> FollowAsync(
        WorkContext<TrialDocument, TrialResult> work,
        WorkerChannel channel,
        WorkerProcess process,
        WorkerWatch watch,
        Func<AttemptVerdict?> verdict
    )
    {
        var began = _services.Time.GetTimestamp();
        ArtifactId? checkpoint = null;
        try
        {
            while (await channel.ReceiveAsync(CancellationToken.None) is { } message)
            {
                watch.Heard(message);
                switch (message)
                {
                    case WorkerProgress { Progress: { } progress }:
                        await work.ReportAsync(progress.Step, progress.TotalSteps, "steps");
                        break;
                    case WorkerCheckpoint written:
                        checkpoint = await StoreAsync(work, "checkpoint", written.Path);
                        await work.ReportAsync(
                            written.Step,
                            null,
                            "steps",
                            new TrialResult { Checkpoint = checkpoint }
                        );
                        break;
                    case WorkerCompleted { Outcome: var outcome }:
                        return await EndAsync(work, outcome, checkpoint) with
                        {
                            Seconds = _services.Time.GetElapsedTime(began).TotalSeconds,
                        };
                    case WorkerFailed { Kind: WorkerFailureKind.InvalidInput } failed:
                        throw new InvalidInputException(failed.Message);
                    case WorkerFailed failed:
                        throw new InvalidOperationException(failed.Message);
                }
            }
        }
        catch (IOException) when (verdict() is not null)
        {
            // The worker was killed: the verdict says why.
        }
        throw verdict() is { Outcome: AttemptOutcome.OutOfMemory } full
            ? new InvalidInputException(full.Error)
            : new InvalidOperationException(
                verdict()?.Error
                    ?? $"The worker process exited before training finished. {string.Join(' ', process.LogTail.TakeLast(3))}"
            );
    }

    private async Task<TrialResult> EndAsync(
        WorkContext<TrialDocument, TrialResult> work,
        TrainingOutcome outcome,
        ArtifactId? checkpoint
    )
    {
        var result = new TrialResult
        {
            Evaluation = outcome.Evaluations.FirstOrDefault(e => e.Split == "cross_validation"),
            Length = outcome.Length,
            Checkpoint = outcome.Paused ? checkpoint : null,
        };
        if (outcome.HeldOutPath.Length > 0)
            result = result with
            {
                HeldOut = await StoreAsync(work, "held-out", outcome.HeldOutPath),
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

    private static async Task<ArtifactId> StoreAsync(
        WorkContext<TrialDocument, TrialResult> work,
        string name,
        string path
    )
    {
        await using var file = File.OpenRead(path);
        var id = await work.StoreAsync(name, file);
        File.Delete(path);
        return id;
    }
}
