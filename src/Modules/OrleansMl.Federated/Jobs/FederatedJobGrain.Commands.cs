using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Federated.Core.Rounds;
using OrleansMl.Federated.Submission;

namespace OrleansMl.Federated.Jobs;

internal sealed partial class FederatedJobGrain
{
    public async Task<FederatedJobSnapshot> PauseAsync(CancellationToken cancellationToken)
    {
        var state = RequireState();
        if (RoundTransitions.IsEnded(state.Phase))
            throw new ConflictException(
                $"Federated job '{Job}' cannot be paused because it {PhaseText.WithVerb(state.Phase)}."
            );

        if (state.Phase is FederatedJobPhase.Running && state.IsBetweenRounds())
            await _rounds.TransitionAsync(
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

        return _rounds.CreateSnapshot();
    }

    public async Task<FederatedJobSnapshot> ResumeAsync(CancellationToken cancellationToken)
    {
        var state = RequireState().WithCaller();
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

        return _rounds.CreateSnapshot();
    }

    /// <summary>Resumes a failed or cancelled job from its last weights, reacquiring the resources released when it ended.</summary>
    private async Task RestartAsync(CancellationToken cancellationToken)
    {
        // Finish the cleanup first, or it would later delete what the next rounds need.
        await _rounds.CompleteCleanupAsync();

        var state = _state.Current.WithCaller();
        await _calls.HoldDatasetAsync(RoundDecisions.GetNextRoundSpec(state), cancellationToken);
        if (state.Spec!.Model is { Start: null, Config: { } config })
            await StartTraining.ResumeAsync(GrainFactory, Job, config, cancellationToken);

        await this.RegisterOrUpdateReminder(
            Reminder,
            ReminderPeriod,
            ReminderPeriod,
            cancellationToken
        );
        await CommitAsync(JobStateMachine.Restart(state));

        _rounds.ResetAttempts();
        ScheduleAdvance();
    }

    public async Task<FederatedJobSnapshot> CancelAsync(CancellationToken cancellationToken)
    {
        var state = RequireState();
        if (RoundTransitions.IsEnded(state.Phase))
            return _rounds.CreateSnapshot();

        if (!state.CancelRequested)
            await CommitAsync(state with { CancelRequested = true });
        await _rounds.EndCancelledAsync(cancellationToken);
        return _rounds.CreateSnapshot();
    }

    public async Task<FederatedJobSnapshot> ChangeAsync(
        FederatedSpec next,
        long expectedRevision,
        CancellationToken cancellationToken
    )
    {
        var state = RequireState();
        if (
            JobStateMachine.ResolveChange(Job, state, next, expectedRevision, _services.Options)
            is not { } spec
        )
            return _rounds.CreateSnapshot();

        await RoundAccounting.CheckShorterPauseAsync(state, spec, cancellationToken);
        await _calls.HoldDatasetAsync(spec, cancellationToken);
        await CommitAsync(
            state.WithCaller() with
            {
                NextSpec = spec,
                SpecRevision = state.Revision + 1,
            }
        );
        _logger.LogChanged(Job, spec.SubmittedBy);
        return _rounds.CreateSnapshot();
    }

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
}
