using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Rounds;
using OrleansMl.Services.Federated.Starting;

namespace OrleansMl.Grains.Federated.Jobs;

/// <summary>What operators do to a job, and what is done after its rounds.</summary>
internal sealed partial class FederatedJobGrain
{
    private bool IsTidy => _tidied == Untidy(_state.Current);

    public async Task<FederatedJobSnapshot> PauseAsync(CancellationToken cancellationToken)
    {
        var state = Existing();
        if (RoundTransitions.IsEnded(state.Phase))
            throw new ConflictException(
                $"Federated job '{Job}' cannot be paused because its phase is {state.Phase}."
            );
        if (state.Phase is FederatedJobPhase.Running && IsBetweenRounds(state))
            await MoveAsync(state with { Phase = FederatedJobPhase.Paused }, cancellationToken);
        else if (
            state.Phase is FederatedJobPhase.Running or FederatedJobPhase.Preparing
            && !state.PauseRequested
        )
            await CommitAsync(state with { PauseRequested = true });
        return Snapshot();
    }

    public async Task<FederatedJobSnapshot> ResumeAsync(CancellationToken cancellationToken)
    {
        var state = Existing();
        if (state.PauseRequested)
            await CommitAsync(state with { PauseRequested = false });
        else if (state.Phase is FederatedJobPhase.Paused)
        {
            await CommitAsync(state with { Phase = FederatedJobPhase.Running, OpenAt = null });
            Wake();
        }
        else if (state.Phase is FederatedJobPhase.Succeeded)
            throw new ConflictException(
                $"Federated job '{Job}' cannot be resumed because its phase is {state.Phase}. To continue training, submit a new job that starts from {state.Version}."
            );
        else if (RoundTransitions.IsEnded(state.Phase))
            await ReviveAsync(cancellationToken);
        return Snapshot();
    }

    /// <summary>Lets a job that failed or was cancelled go on from its last weights: it prepares again what its end gave away.</summary>
    private async Task ReviveAsync(CancellationToken cancellationToken)
    {
        // Later it would take away what the next rounds need.
        await TidyAsync();
        var state = _state.Current;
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
        (_actedAt, _workFailures, _heldUp) = (null, 0, null);
        Wake();
    }

    public async Task<FederatedJobSnapshot> CancelAsync(CancellationToken cancellationToken)
    {
        var state = Existing();
        if (RoundTransitions.IsEnded(state.Phase))
            return Snapshot();
        if (!state.CancelRequested)
            await CommitAsync(state with { CancelRequested = true });
        await EndCancelledAsync(cancellationToken);
        return Snapshot();
    }

    /// <summary>Does what was asked for by <see cref="CancelAsync"/>; may be repeated.</summary>
    private async Task EndCancelledAsync(CancellationToken cancellationToken)
    {
        var state = _state.Current;
        _work.Abandon(Job);
        if (state.Spec!.Model is { Start: null, Config: { } config })
            await StartTraining.CancelAsync(GrainFactory, Job, config, cancellationToken);
        _offers.Publish(null);
        await TidyAsync();
        await EndAsync(
            IsBetweenRounds(state)
                ? state
                : RoundDecisions.Fail(
                    state,
                    Record(state, RoundPhase.Failed, "The job was cancelled.")
                ),
            FederatedJobPhase.Cancelled,
            null
        );
    }

    public async Task<FederatedJobSnapshot> ChangeAsync(
        FederatedSpec next,
        long expectedRevision,
        CancellationToken cancellationToken
    )
    {
        var state = Existing();
        if (RoundTransitions.IsEnded(state.Phase))
            throw new ConflictException(
                $"Federated job '{Job}' cannot be changed because its phase is {state.Phase}. Submit a new job."
            );
        if (FederatedSpecs.AreSame(RoundDecisions.Coming(state), next))
            return Snapshot();
        // Rounds count as changes too; what must not have changed unseen is the definition.
        if (expectedRevision < state.SpecRevision || expectedRevision > state.Revision)
            throw new ConflictException(
                $"Federated job '{Job}' was last changed at revision {state.SpecRevision}, but this request is based on revision {expectedRevision}. Reload the job and try again."
            );
        // What a run made, or still makes, of the configuration.
        if (next.Model is { Start: null, Config: { } config } && config == state.Spec!.Model.Config)
            next = next with { Model = next.Model with { Start = state.Spec.Model.Start } };
        if (next.Privacy is { Noise: 0 } privacy)
            next = next with { Privacy = privacy with { Noise = state.Spec!.Privacy?.Noise ?? 0 } };
        FederatedSpecs.Check(Job, next, _options);
        FederatedSpecs.CheckChange(state, next);
        await HoldDatasetAsync(next, cancellationToken);
        await CommitAsync(state with { NextSpec = next, SpecRevision = state.Revision + 1 });
        LogChanged(_logger, Job, next.SubmittedBy);
        return Snapshot();
    }

    private static bool IsBetweenRounds(FederatedJobState state) =>
        state.Round is null || RoundTransitions.IsOver(state.RoundPhase);

    private FederatedJobState Existing() =>
        _state.Current.Spec is null
            ? throw new NotFoundException($"Federated job '{Job}' was not found.")
            : _state.Current;

    /// <summary>What there is to tidy up after; nothing at the beginning.</summary>
    private static (int Round, bool Ended) Untidy(FederatedJobState state) =>
        (
            state.LastRound?.Round ?? 0,
            state.Spec is not null && RoundTransitions.IsEnded(state.Phase)
        );

    /// <summary>Tidies up after the last round, beside the calls that the next one needs.</summary>
    private void BeginTidying()
    {
        if (_tidyingNow.IsCompleted && !IsTidy)
            _tidyingNow = TryTidyAsync();
    }

    /// <summary>Ends when the last round's record is kept: before it the next one must not take its place.</summary>
    private async Task TidyAsync()
    {
        await _tidyingNow;
        if (!IsTidy)
            await TidyOnceAsync();
    }

    private async Task TryTidyAsync()
    {
        try
        {
            await TidyOnceAsync();
        }
        catch (Exception error)
        {
            LogTidyFailed(_logger, error, Job);
        }
    }

    private async Task TidyOnceAsync()
    {
        var state = _state.Current;
        var done = Untidy(state);
        await _tidying.TidyAsync(state, _options.KeepRounds);
        if (done.Ended)
        {
            if (state.Spec!.Evaluation?.Dataset is { } dataset)
                await GrainFactory
                    .GetGrain<IDatasetGrain>(dataset.Name)
                    .ReleaseAsync(Owner, CancellationToken.None);
            // It comes once more, to forget what devices may still repeat.
            await this.RegisterOrUpdateReminder(Reminder, ForgetAfter, ForgetAfter);
        }
        _tidied = done;
    }
}
