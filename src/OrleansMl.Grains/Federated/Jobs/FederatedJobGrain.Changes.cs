using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated.Rounds;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Services.Federated.Submission;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Federated.Jobs;

/// <summary>Handles operator commands and the cleanup after rounds.</summary>
internal sealed partial class FederatedJobGrain
{
    private bool IsCleanedUp => _cleanedUp == CleanupTarget(_state.Current);

    public async Task<FederatedJobSnapshot> PauseAsync(CancellationToken cancellationToken)
    {
        var state = RequireState();
        if (RoundTransitions.IsEnded(state.Phase))
            throw new ConflictException(
                $"Federated job '{Job}' cannot be paused because it {PhaseText.WithVerb(state.Phase)}."
            );

        if (state.Phase is FederatedJobPhase.Running && IsBetweenRounds(state))
            await TransitionAsync(
                state with
                {
                    Phase = FederatedJobPhase.Paused,
                },
                cancellationToken
            );
        else if (
            state.Phase is FederatedJobPhase.Running or FederatedJobPhase.Preparing
            && !state.PauseRequested
        )
            await CommitAsync(state with { PauseRequested = true });

        return CreateSnapshot();
    }

    public async Task<FederatedJobSnapshot> ResumeAsync(CancellationToken cancellationToken)
    {
        var state = WithCaller(RequireState());
        if (state.PauseRequested)
            await CommitAsync(state with { PauseRequested = false });
        else if (state.Phase is FederatedJobPhase.Paused)
        {
            await CommitAsync(state with { Phase = FederatedJobPhase.Running, OpenAt = null });
            ScheduleAdvance();
        }
        else if (state.Phase is FederatedJobPhase.Succeeded)
            throw new ConflictException(
                $"Federated job '{Job}' cannot be resumed because it {PhaseText.WithVerb(state.Phase)}. To continue training, submit a new job that starts from {state.Version}."
            );
        else if (RoundTransitions.IsEnded(state.Phase))
            await RestartAsync(cancellationToken);

        return CreateSnapshot();
    }

    /// <summary>Resumes a failed or cancelled job from its last weights, reacquiring the resources released when it ended.</summary>
    private async Task RestartAsync(CancellationToken cancellationToken)
    {
        // Finish the cleanup first, or it would later delete what the next rounds need.
        await EnsureCleanedUpAsync();

        var state = WithCaller(_state.Current);
        await HoldDatasetAsync(RoundDecisions.Coming(state), cancellationToken);
        if (state.Spec!.Model is { Start: null, Config: { } config })
            await StartTraining.ResumeAsync(GrainFactory, Job, config, cancellationToken);

        await this.RegisterOrUpdateReminder(
            Reminder,
            ReminderPeriod,
            ReminderPeriod,
            cancellationToken
        );
        await CommitAsync(
            state with
            {
                Phase = FederatedJobPhase.Preparing,
                FailedRounds = 0,
                Dropped = [],
                OpenAt = null,
                CancelRequested = false,
                Error = null,
                EndedAt = null,
            }
        );

        (_lastAttemptAt, _workFailures, _blockedReason) = (null, 0, null);
        ScheduleAdvance();
    }

    public async Task<FederatedJobSnapshot> CancelAsync(CancellationToken cancellationToken)
    {
        var state = RequireState();
        if (RoundTransitions.IsEnded(state.Phase))
            return CreateSnapshot();

        if (!state.CancelRequested)
            await CommitAsync(state with { CancelRequested = true });
        await EndCancelledAsync(cancellationToken);
        return CreateSnapshot();
    }

    /// <summary>Completes the cancellation requested by <see cref="CancelAsync"/>. Idempotent.</summary>
    private async Task EndCancelledAsync(CancellationToken cancellationToken)
    {
        var state = _state.Current;
        _work.Abandon(Job);
        if (state.Spec!.Model is { Start: null, Config: { } config })
            await StartTraining.CancelAsync(GrainFactory, Job, config, cancellationToken);
        _offers.Publish(null);
        await EnsureCleanedUpAsync();

        var cancelled = IsBetweenRounds(state)
            ? state
            : await FailAsync(
                state,
                RecordRound(state, RoundPhase.Failed, "The job was cancelled.")
            );
        await EndAsync(cancelled, FederatedJobPhase.Cancelled, null);
    }

    public async Task<FederatedJobSnapshot> ChangeAsync(
        FederatedSpec next,
        long expectedRevision,
        CancellationToken cancellationToken
    )
    {
        var state = RequireState();
        if (RoundTransitions.IsEnded(state.Phase))
            throw new ConflictException(
                $"Federated job '{Job}' cannot be changed because it {PhaseText.WithVerb(state.Phase)}. Submit a new job."
            );
        if (FederatedSpecs.AreSame(RoundDecisions.Coming(state), next))
            return CreateSnapshot();

        // Rounds also increase the revision, so only an unseen change of the definition is a conflict.
        if (expectedRevision < state.SpecRevision || expectedRevision > state.Revision)
            throw new ConflictException(
                $"Federated job '{Job}' was last changed at revision {state.SpecRevision}, but this request is based on revision {expectedRevision}. Reload the job and try again."
            );

        // Keep the initial version that was, or is being, trained from the same configuration.
        if (next.Model is { Start: null, Config: { } config } && config == state.Spec!.Model.Config)
            next = next with { Model = next.Model with { Start = state.Spec.Model.Start } };
        if (next.Privacy is { Noise: 0 } privacy)
            next = next with { Privacy = privacy with { Noise = state.Spec!.Privacy?.Noise ?? 0 } };

        FederatedSpecs.Check(Job, next, _options);
        FederatedSpecs.CheckChange(state, next);

        await HoldDatasetAsync(next, cancellationToken);
        await CommitAsync(
            WithCaller(state) with
            {
                NextSpec = next,
                SpecRevision = state.Revision + 1,
            }
        );
        LogChanged(_logger, Job, next.SubmittedBy);
        return CreateSnapshot();
    }

    private static FederatedJobState WithCaller(FederatedJobState state) =>
        state with
        {
            Initiators = Initiators.AddTo(state.Initiators ?? [state.Spec!.SubmittedBy]),
        };

    private static bool IsBetweenRounds(FederatedJobState state) =>
        state.Round is null || RoundTransitions.IsOver(state.RoundPhase);

    private FederatedJobState RequireState()
    {
        RequireCaller();
        return _state.Current.Spec is null
            ? throw new NotFoundException($"Federated job '{Job}' was not found.")
            : _state.Current;
    }

    private void RequireCaller()
    {
        if (_state.Current.Spec is { } spec)
            ChangeNotes.RequireModel(spec.Model.RegisterAs);
    }

    /// <summary>Identifies the cleanup that the state requires. A new job yields the default value and needs none.</summary>
    private static (int Round, bool Ended) CleanupTarget(FederatedJobState state) =>
        (
            state.LastRound?.Round ?? 0,
            state.Spec is not null && RoundTransitions.IsEnded(state.Phase)
        );

    /// <summary>Starts cleaning up after the last round without blocking the next one.</summary>
    private void BeginCleanup()
    {
        if (_cleanupTask.IsCompleted && !IsCleanedUp)
            _cleanupTask = TryCleanUpAsync();
    }

    /// <summary>Waits until the last round is stored in the history, so that the next round can replace it in the state.</summary>
    private async Task EnsureCleanedUpAsync()
    {
        await _cleanupTask;
        if (!IsCleanedUp)
            await CleanUpAsync();
    }

    private async Task TryCleanUpAsync()
    {
        try
        {
            await CleanUpAsync();
        }
        catch (Exception error)
        {
            LogTidyFailed(_logger, error, Job);
        }
    }

    private async Task CleanUpAsync()
    {
        var state = _state.Current;
        var done = CleanupTarget(state);
        await _cleanup.CleanUpAsync(state, _options.KeepRounds);

        if (done.Ended)
        {
            if (state.Spec!.Evaluation?.Dataset is { } dataset)
                await GrainFactory
                    .GetGrain<IDatasetGrain>(dataset.Name)
                    .ReleaseAsync(Owner, CancellationToken.None);
            // The reminder fires once more, to delete the updates kept for device retries.
            await this.RegisterOrUpdateReminder(Reminder, UpdateRetention, UpdateRetention);
        }

        _cleanedUp = done;
    }
}
