using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Federated;
using OrleansMl.Services.Federated.Submission;

namespace OrleansMl.Grains.Federated.Jobs;

/// <summary>Applies the results that leaves and background work report. Results of a step that is no longer current are ignored.</summary>
internal sealed class StepResults(
    IJobHost host,
    RoundLifecycle rounds,
    RoundProgress progress,
    StepAttempts attempts,
    IArtifactReferences references,
    IGrainFactory grains,
    ILogger logger
)
{
    private string Owner => RoundCleanup.Owner(host.Job);

    public async Task PreparedAsync(PreparedModel model, CancellationToken cancellationToken)
    {
        var state = host.State;
        if (state.Spec is null || state.Phase is not FederatedJobPhase.Preparing)
            return;

        // A resumed job keeps its current weights.
        var bases = state.Bases.Count > 0 ? state.Bases : [model.Base];
        await references.AddAsync(
            Owner,
            [.. model.PackageFiles().Union([.. bases, model.Layout])],
            cancellationToken
        );
        logger.LogPrepared(host.Job, model.Start, model.Elements);

        await rounds.StartNextRoundAsync(
            state with
            {
                Phase = FederatedJobPhase.Running,
                Start = model,
                Bases = bases,
            },
            cancellationToken
        );
    }

    public async Task SealedAsync(int round, LeafResult leaf, CancellationToken cancellationToken)
    {
        var state = host.State;
        if (state.Round?.Round != round || !state.IsIn(RoundPhase.Sealing))
            return;

        if (progress.AddSealed(state.Round, leaf) is not { } leaves)
            return;

        var closed = state with { Leaves = leaves };
        var updates = closed.Leaves.Sum(result => result.Updates);
        progress.MissedQuorumMessage = null;
        if (updates < state.Round.Quorum)
        {
            var error =
                closed.Leaves.Select(result => result.Failure).OfType<string>().FirstOrDefault()
                ?? $"only {updates} of the {state.Round.Quorum} required updates were received within {(state.SealedAt - state.Round.OpenedAt)?.TotalSeconds:0.#} s.";
            var counts = RoundDecisions.FailsWithoutDevices(
                RoundDecisions.GetNextRoundSpec(state).Stop
            );
            if (!counts)
                progress.MissedQuorumMessage =
                    $"{JobViews.WaitingPrefix} too few devices took part in round {state.Round.Round}: {error}";
            await rounds.FailRoundAsync(closed, error, counts, cancellationToken);
        }
        else
            await rounds.TransitionAsync(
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
        var state = host.State;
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

        await references.AddAsync(
            Owner,
            RoundDecisions.GetProducedArtifacts(result),
            cancellationToken
        );
        // Without an ONNX file no version can be registered, so the job cannot end before the next round.
        var end = result.Onnx is null
            ? null
            : RoundDecisions.FindStopReason(state, result.Evaluations);
        var due =
            end is not null
            || (
                result.Onnx is not null
                && RoundDecisions.IsDue(RoundDecisions.GetNextRoundSpec(state), state.Succeeded + 1)
            );

        if (due)
            await rounds.TransitionAsync(
                state with
                {
                    RoundPhase = RoundPhase.Registering,
                    Result = result,
                    Last = end,
                },
                cancellationToken
            );
        else
            await rounds.SucceedAsync(state, result, [], null, cancellationToken);
    }

    public void Blocked(int round, string reason)
    {
        var state = host.State;
        if (
            round == 0
                ? state.Phase is FederatedJobPhase.Preparing
                : state.Round?.Round == round && state.IsClosing()
        )
            attempts.BlockedReason = $"{JobViews.WaitingPrefix} {reason}";
    }

    public async Task FailedAsync(
        int round,
        string error,
        bool mayRetry,
        CancellationToken cancellationToken
    )
    {
        var state = host.State;
        var preparing =
            round == 0 && state is { Spec: not null, Phase: FederatedJobPhase.Preparing };
        var isLast = state.Round?.Round == round && RoundDecisions.HasUnregisteredWeights(state);
        if (
            !preparing
            && !isLast
            && (state.Round?.Round != round || !state.IsIn(RoundPhase.Combining))
        )
            return;

        logger.LogWorkFailed(host.Job, round, error, mayRetry);
        if (mayRetry && attempts.CountFailure())
        {
            Blocked(round, error);
            return;
        }

        if (preparing)
            await rounds.EndAsync(state, FederatedJobPhase.Failed, error);
        else if (isLast)
            await AbandonFinalWeightsAsync(state, error);
        else
            await rounds.FailRoundAsync(state, error, counts: true, cancellationToken);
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
        await references.AddAsync(
            Owner,
            RoundDecisions.GetProducedArtifacts(result),
            cancellationToken
        );

        IReadOnlyList<ModelVersionId> versions;
        try
        {
            versions = await RoundVersions.RegisterAsync(
                grains,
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

        await references.RemoveAsync(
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
        await host.CommitAsync(state with { Unversioned = false, Version = versions[0] });
    }

    private Task AbandonFinalWeightsAsync(FederatedJobState state, string error) =>
        host.CommitAsync(
            state with
            {
                Unversioned = false,
                Error =
                    $"{state.Error} The job's last weights could not be registered as a model version: {error}".TrimStart(),
            }
        );
}
