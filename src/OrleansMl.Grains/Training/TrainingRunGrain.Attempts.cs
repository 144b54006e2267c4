using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Work;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Training;

internal sealed partial class TrainingRunGrain
{
    private const int MaxPoints = 1_000;

    public async Task<AttemptAssignment?> BeginAttemptAsync(
        string slot,
        string leaseId,
        CancellationToken cancellationToken
    )
    {
        var state = State.Current;
        if (
            state.Spec is not { } spec
            || state.Phase is not (TrainingRunPhase.Queued or TrainingRunPhase.Running)
        )
            return null;

        // The same lease means that the pool is retrying this call; a different one supersedes the running attempt.
        var isRetry = state.Phase is TrainingRunPhase.Running && state.LeaseId == leaseId;
        if (state.Phase is TrainingRunPhase.Running && !isRetry)
        {
            state = await CloseAttemptAsync(
                state,
                new AttemptEnd
                {
                    Attempt = state.Attempt,
                    Outcome = AttemptOutcome.LeaseLost,
                    Error = "superseded by a newer lease",
                }
            );
            if (state.Phase is not TrainingRunPhase.Queued)
                return null;
        }

        var dataset = await FindDatasetAsync(spec, cancellationToken);
        if (dataset is null)
        {
            await EndAsync(state, WorkPhase.Failed, DatasetNotFound(spec).Message);
            return null;
        }
        if (isRetry)
            return CreateAssignment(state, dataset);

        var number = state.Attempt + 1;
        var resume = state.Checkpoints is [.., var newest] ? newest : null;
        try
        {
            // Fence the metrics store before writing the state, so that older attempts can no longer append points.
            await metrics.BeginAttemptAsync(
                Id,
                number,
                resume?.Reference.Step ?? 0,
                cancellationToken
            );
        }
        catch (StaleAttemptException error)
        {
            throw DeactivateAsStale(error);
        }

        _elapsedSeconds = resume?.TrainingSeconds ?? 0;
        await CommitAsync(
            state with
            {
                Course = state.Course.Begin(
                    slot,
                    leaseId,
                    resume?.Reference.Step ?? 0,
                    Limits,
                    time.GetUtcNow()
                ),
            }
        );
        LogBegan(Id, number, slot, resume?.Reference.Step ?? 0);
        return CreateAssignment(State.Current, dataset);
    }

    public async Task<AttemptDirective> ReportAsync(
        AttemptReport report,
        CancellationToken cancellationToken
    )
    {
        if (report.Points.Count > MaxPoints)
            throw new InvalidInputException(
                $"run '{Id}': expected at most {MaxPoints} metric points per report, got {report.Points.Count}; send the rest in another report."
            );

        if (State.Current.Course.RejectIfStale(report.Attempt) is { } directive)
            return directive;

        if (
            report.Points.Count > 0
            && !await TryAppendMetricsAsync(report.Attempt, report.Points, cancellationToken)
        )
            return AttemptDirective.Stale;

        _progress = report.Progress;
        foreach (var point in report.Points)
            _elapsedSeconds = Math.Max(_elapsedSeconds, point.ElapsedSeconds);

        if (time.GetUtcNow() - _progressWrittenAt >= _options.ProgressWritePeriod)
            await CommitAsync(State.Current);
        _watchers.Publish(Snapshot, report.Points);
        return State.Current.Course.Directive;
    }

    public async Task<AttemptDirective> ReportCheckpointAsync(
        int attempt,
        CheckpointReference checkpoint,
        CancellationToken cancellationToken
    )
    {
        if (State.Current.Course.RejectIfStale(attempt) is { } directive)
            return directive;

        var state = State.Current;
        if (
            state.Checkpoints.Any(kept =>
                kept.Reference.Artifact == checkpoint.Artifact
                && kept.Reference.Step == checkpoint.Step
            )
        )
            return State.Current.Course.Directive;

        if (checkpoint.Step < 1 || checkpoint.Bytes < 1)
            throw new InvalidInputException(
                $"run '{Id}': a checkpoint's step and size must both be at least 1, got step {checkpoint.Step}, {checkpoint.Bytes} bytes."
            );

        // Add the reference before the state names the checkpoint, so that it cannot be garbage-collected. Remove old ones last.
        await references.AddAsync(Owner, [checkpoint.Artifact], cancellationToken);

        List<KeptCheckpoint> all =
        [
            .. state.Checkpoints.Where(kept => kept.Reference.Step < checkpoint.Step),
            new KeptCheckpoint
            {
                Reference = checkpoint with { CreatedAt = time.GetUtcNow() },
                TrainingSeconds = _elapsedSeconds,
            },
        ];
        var keep = all.Skip(Math.Max(0, all.Count - state.Spec!.KeepCheckpoints)).ToList();
        var dropped = state
            .Checkpoints.Select(kept => kept.Reference.Artifact)
            .Concat(state.Dropped)
            .Except(keep.Select(kept => kept.Reference.Artifact))
            .ToList();
        await CommitAsync(state with { Checkpoints = keep, Dropped = dropped });

        if (dropped.Count > 0)
        {
            // They stay in Dropped, so a failed removal is retried at the next checkpoint.
            try
            {
                await references.RemoveAsync(Owner, dropped, cancellationToken);
            }
            catch (Exception error) when (error is not OperationCanceledException)
            {
                LogDropFailed(error, Id);
            }
        }

        return State.Current.Course.Directive;
    }

    public async Task EndAttemptAsync(AttemptEnd end, CancellationToken cancellationToken)
    {
        if (end.Outcome is AttemptOutcome.Running or AttemptOutcome.Succeeded)
            throw new InvalidInputException(
                $"run '{Id}': an attempt that ended without a model can't have the outcome {end.Outcome}."
            );

        var state = State.Current;
        if (
            state.Spec is null
            || state.Phase is not TrainingRunPhase.Running
            || state.Attempt != end.Attempt
        )
            return;

        state = await CloseAttemptAsync(state, end);
        await FreeSlotAsync(end.Attempt, state.Phase is TrainingRunPhase.Queued);
    }

    private WorkLimits Limits =>
        new(State.Current.Spec!.MaxAttempts, _options.MaxLostAttempts, _options.AttemptsKept);

    private async Task<TrainingRunState> CloseAttemptAsync(TrainingRunState state, AttemptEnd end)
    {
        var course = state.Course.Close(end, Limits, time.GetUtcNow());
        GrainTelemetry.AttemptsEnded.Add(1, GrainTelemetry.Tag("outcome", end.Outcome));
        LogAttemptEnded(Id, end.Attempt, end.Outcome, (TrainingRunPhase)course.Phase, end.Error);
        await CommitAsync(state with { Course = course, TrainingSeconds = _elapsedSeconds });
        if (course.IsEnded)
            await OnEndedAsync();
        return State.Current;
    }

    /// <summary>Releases the attempt's lease. If this fails, the pool catches up from the slot's next report or by reconciliation.</summary>
    private async Task FreeSlotAsync(int attempt, bool requeue)
    {
        var spec = State.Current.Spec!;
        try
        {
            await GrainFactory
                .GetGrain<ITrainingPoolLeases>(ITrainingPoolGrain.Key)
                .EndLeaseAsync(
                    Id,
                    attempt,
                    requeue,
                    spec.Accelerator,
                    spec.RequiredLabels,
                    CancellationToken.None
                );
        }
        catch (Exception error)
        {
            LogFreeFailed(error, Id, attempt);
        }
    }

    private async Task<bool> TryAppendMetricsAsync(
        int attempt,
        IReadOnlyList<MetricPoint> points,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await metrics.AppendAsync(Id, attempt, points, cancellationToken);
            return true;
        }
        catch (StaleAttemptException error)
        {
            LogFenced(error, Id, attempt);
            DisconnectWatchers();
            DeactivateOnIdle();
            return false;
        }
    }

    private UnavailableException DeactivateAsStale(StaleAttemptException error)
    {
        LogFenced(error, Id, State.Current.Attempt + 1);
        DisconnectWatchers();
        DeactivateOnIdle();
        return new UnavailableException(
            $"This activation of run '{Id}' is out of date: a newer attempt has begun; try again."
        );
    }

    private async Task<DatasetManifest?> FindDatasetAsync(
        TrainingRunSpec spec,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await HoldDatasetAsync(spec, cancellationToken);
        }
        catch (NotFoundException)
        {
            return null;
        }
        return await Dataset(spec).GetVersionAsync(spec.Dataset.Version, cancellationToken);
    }

    private AttemptAssignment CreateAssignment(TrainingRunState state, DatasetManifest dataset)
    {
        // A retry under the same lease must receive the same assignment, including the checkpoint that the attempt started from.
        var fromStep = state.Attempts is [.., var attempt] ? attempt.FromStep : 0;
        var newest = state.Checkpoints is [.., var last] ? last : null;
        var resume =
            fromStep == 0
                ? null
                : state.Checkpoints.FirstOrDefault(kept => kept.Reference.Step == fromStep)
                    ?? newest;

        return new AttemptAssignment
        {
            Run = Id,
            Attempt = state.Attempt,
            Spec = state.Spec!,
            Dataset = dataset,
            ResumeFrom = resume?.Reference,
            TrainingSecondsBefore = resume?.TrainingSeconds ?? 0,
        };
    }
}
