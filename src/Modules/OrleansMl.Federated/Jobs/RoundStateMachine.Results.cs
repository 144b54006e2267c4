using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Submission;

namespace OrleansMl.Federated.Jobs;

// The results of leaves and background work. Results of a step that is no longer current are ignored.
internal sealed partial class RoundStateMachine
{
    private string Owner => RoundCleanup.Owner(_host.Job);

    public async Task PreparedAsync(PreparedModel model, CancellationToken cancellationToken)
    {
        var state = _host.State;
        if (state.Spec is null || state.Phase is not FederatedJobPhase.Preparing)
            return;

        // A resumed job keeps its current weights.
        var bases = state.Bases.Count > 0 ? state.Bases : [model.Base];
        await _services.References.AddAsync(
            Owner,
            [.. model.PackageFiles().Union([.. bases, model.Layout])],
            cancellationToken
        );
        _logger.LogPrepared(_host.Job, model.Start, model.Elements);

        await StartNextRoundAsync(
            state with
            {
                Phase = FederatedJobPhase.Running,
                Start = model,
                Bases = bases,
                IsEvaluationDue = state.IsEvaluationDue || state.Spec.Stop.Rounds == 0,
            },
            cancellationToken
        );
    }

    public async Task SealedAsync(int round, LeafResult leaf, CancellationToken cancellationToken)
    {
        var state = _host.State;
        if (state.Round?.Round != round || !state.IsIn(RoundPhase.Sealing))
            return;

        if (Progress.AddSealed(state.Round, leaf) is not { } leaves)
            return;

        var closed = state with { Leaves = leaves };
        var updates = closed.Leaves.Sum(result => result.Updates);
        Progress.MissedQuorumMessage = null;
        if (updates < state.Round.Quorum)
            await FailSealedAsync(closed, cancellationToken);
        else
            await TransitionAsync(
                closed with
                {
                    RoundPhase = RoundPhase.Combining,
                },
                cancellationToken
            );
    }

    public async Task CombinedAsync(
        int round,
        CombinedRound result,
        CancellationToken cancellationToken
    )
    {
        var state = _host.State;
        if (state.Round?.Round != round)
            return;

        if (RoundDecisions.HasUnregisteredWeights(state))
        {
            // Ignore the result of a round that was abandoned in the meantime.
            if (result.Onnx is not null && result.Base == state.Newest?.Base)
                await RegisterFinalWeightsAsync(state, result, cancellationToken);
            return;
        }

        if (!state.IsIn(RoundPhase.Combining))
            return;

        await _services.References.AddAsync(
            Owner,
            RoundDecisions.GetProducedArtifacts(result),
            cancellationToken
        );
        // Without an ONNX file no version can be registered, so the job cannot end before the next round.
        var spec = RoundDecisions.GetNextRoundSpec(state);
        var end =
            result.Onnx is null && spec.Stop.Rounds > 0
                ? null
                : RoundDecisions.FindStopReason(state, result.Evaluations);
        var due =
            result.Onnx is not null
            && (end is not null || RoundDecisions.IsDue(spec, RoundDecisions.CountTrained(state)));

        if (due)
            await TransitionAsync(
                state with
                {
                    RoundPhase = RoundPhase.Registering,
                    Result = result,
                    Last = end,
                },
                cancellationToken
            );
        else
            await SucceedAsync(state, result, [], end, cancellationToken);
    }

    public void Blocked(int round, string reason)
    {
        var state = _host.State;
        if (
            round == 0
                ? state.Phase is FederatedJobPhase.Preparing
                : state.Round?.Round == round && state.IsClosing()
        )
            _attempts.BlockedReason = $"{JobViews.WaitingPrefix} {reason}";
    }

    public async Task FailedAsync(
        int round,
        string error,
        bool mayRetry,
        CancellationToken cancellationToken
    )
    {
        var state = _host.State;
        var preparing =
            round == 0 && state is { Spec: not null, Phase: FederatedJobPhase.Preparing };
        var isLast = state.Round?.Round == round && RoundDecisions.HasUnregisteredWeights(state);
        if (
            !preparing
            && !isLast
            && (state.Round?.Round != round || !state.IsIn(RoundPhase.Combining))
        )
            return;

        _logger.LogWorkFailed(_host.Job, round, error, mayRetry);
        if (mayRetry && _attempts.CountFailure())
        {
            _attempts.BlockedReason = $"The job is waiting to retry a step that failed: {error}";
            return;
        }

        if (preparing)
            await EndAsync(state, FederatedJobPhase.Failed, error);
        else if (isLast)
            await AbandonFinalWeightsAsync(state, error);
        else
            await FailRoundAsync(state, error, counts: true, cancellationToken);
    }

    /// <summary>
    /// Registers the last weights of a failed or cancelled job. Promotion is skipped, because the job did not meet its
    /// stopping condition.
    /// </summary>
    private async Task RegisterFinalWeightsAsync(
        FederatedJobState state,
        CombinedRound result,
        CancellationToken cancellationToken
    )
    {
        await _services.References.AddAsync(
            Owner,
            RoundDecisions.GetProducedArtifacts(result),
            cancellationToken
        );

        IReadOnlyList<ModelVersionId> versions;
        try
        {
            versions = await _calls.RegisterAsync(
                state with
                {
                    Result = result,
                    Spec = state.Spec! with { Promotion = null },
                },
                cancellationToken
            );
        }
        catch (Exception error) when (error is InvalidInputException or ConflictException)
        {
            await AbandonFinalWeightsAsync(state, error.Message);
            return;
        }

        await _services.References.RemoveAsync(
            Owner,
            [
                .. RoundDecisions
                    .GetProducedArtifacts(result)
                    .Except(state.Bases)
                    .Except(state.Start!.PackageFiles())
                    .Where(id => id != state.ServerState),
            ],
            CancellationToken.None
        );
        await _host.CommitAsync(RoundDecisions.WithFinalVersion(state, versions[0]));
    }

    private Task AbandonFinalWeightsAsync(FederatedJobState state, string error) =>
        _host.CommitAsync(RoundDecisions.WithoutFinalVersion(state, error));
}
