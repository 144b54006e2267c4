using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Federated.Rounds;
using OrleansMl.Core.Work;
using OrleansMl.Services.Federated.Rounds;
using OrleansMl.Services.Federated.Submission;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Training;

namespace OrleansMl.Grains.Federated.Jobs;

/// <summary>Starts the step that a job's state requires. Long-running steps report back to <see cref="StepResults"/>.</summary>
internal sealed class JobSteps(
    IJobHost host,
    RoundLifecycle rounds,
    RoundCollector collector,
    StepAttempts attempts,
    IRoundWork work,
    RunSubmission runs,
    IGrainFactory grains,
    TimeProvider time
)
{
    public async Task RunPendingStepAsync(CancellationToken cancellationToken)
    {
        var state = host.State;
        if (state.CancelRequested && !RoundTransitions.IsEnded(state.Phase))
            await EndCancelledAsync(cancellationToken);
        else if (state.Phase is FederatedJobPhase.Preparing && state.Spec is not null)
        {
            if (attempts.TryBegin() && await FindStartAsync(state, cancellationToken) is { } spec)
                work.Prepare(
                    new PreparationSpec
                    {
                        Job = host.Job,
                        Spec = spec,
                        Previous = state.Start,
                    }
                );
        }
        else if (RoundDecisions.HasUnregisteredWeights(state))
        {
            if (attempts.TryBegin())
                work.Combine(CreateCombineRequest(state) with { Made = state.Newest });
        }
        else if (state.Phase is FederatedJobPhase.Running)
            await AdvanceRoundAsync(state, cancellationToken);
    }

    /// <summary>Completes a requested cancellation. Idempotent.</summary>
    public async Task EndCancelledAsync(CancellationToken cancellationToken)
    {
        var state = host.State;
        work.Abandon(host.Job);
        if (state.Spec!.Model is { Start: null, Config: { } config })
            await StartTraining.CancelAsync(grains, host.Job, config, cancellationToken);
        await rounds.CancelAsync(state);
    }

    /// <summary>
    /// Returns the spec with its initial model version, or null while that version is being trained or if its training
    /// failed.
    /// </summary>
    private async Task<FederatedSpec?> FindStartAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    )
    {
        var spec = state.Spec!;
        if (spec.Model.Start is not null)
            return spec;

        Initiators.Set(state.Initiators, spec.SubmittedBy);
        try
        {
            if (
                await StartTraining.AdvanceAsync(
                    grains,
                    runs,
                    host.Job,
                    spec.Model.Config!,
                    cancellationToken
                )
                is not { } start
            )
                return null;
            spec = spec with { Model = spec.Model with { Start = start } };
        }
        catch (Exception error) when (WorkError.IsFinal(error))
        {
            await rounds.EndAsync(state, FederatedJobPhase.Failed, error.Message);
            return null;
        }

        await host.CommitAsync(
            state with
            {
                Spec = spec,
                NextSpec = state.NextSpec is { } next
                    ? next with
                    {
                        Model = next.Model with { Start = spec.Model.Start },
                    }
                    : null,
            }
        );
        return spec;
    }

    private async Task AdvanceRoundAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    )
    {
        if (state.IsBetweenRounds())
        {
            if (state.OpenAt is not { } opening || time.GetUtcNow() >= opening)
                await rounds.StartNextRoundAsync(state, cancellationToken);
            return;
        }

        if (state.RoundPhase is RoundPhase.Open)
        {
            if (await collector.CollectAsync(state, cancellationToken))
                await rounds.SealAsync(state, cancellationToken);
            return;
        }

        if (!attempts.TryBegin())
            return;

        if (state.RoundPhase is RoundPhase.Sealing)
            collector.SealLeaves(state.Round!);
        else if (state.RoundPhase is RoundPhase.Combining)
            work.Combine(CreateCombineRequest(state));
        else
            await RegisterAsync(state, cancellationToken);
    }

    private static CombineRound CreateCombineRequest(FederatedJobState state) =>
        new()
        {
            Round = state.Round!,
            Spec = state.Spec!,
            Leaves = state.Leaves,
            ServerState = state.ServerState,
            Start = state.Start!.Start,
            Template = state.Start.Template(),
            Statistics = state.Start.Statistics,
            Register =
                RoundDecisions.MayRegister(state) || RoundDecisions.HasUnregisteredWeights(state),
            Evaluate =
                RoundDecisions.MustEvaluate(state) && !RoundDecisions.HasUnregisteredWeights(state),
            Population = state.Population,
            Privacy = state.Privacy,
        };

    private async Task RegisterAsync(FederatedJobState state, CancellationToken cancellationToken)
    {
        var result = state.Result!;
        IReadOnlyList<ModelVersionId> versions;
        try
        {
            versions = await RoundVersions.RegisterAsync(grains, state, cancellationToken);
        }
        catch (Exception error) when (error is InvalidInputException or ConflictException)
        {
            await rounds.FailJobAsync(state, $"the round's model was rejected: {error.Message}");
            return;
        }

        await rounds.SucceedAsync(state, result, versions, state.Last, cancellationToken);
    }
}
