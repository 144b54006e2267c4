using System.Security.Cryptography;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Configuration;
using OrleansMl.Core.Work;
using OrleansMl.Services.Federated.Rounds;
using OrleansMl.Services.Federated.Selection;
using OrleansMl.Services.Federated.Submission;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Federated.Jobs;

/// <summary>Opens rounds and samples their cohorts.</summary>
internal sealed partial class FederatedJobGrain
{
    private int _redraws;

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
                    GrainFactory,
                    _runs,
                    Job,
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
            await EndAsync(state, FederatedJobPhase.Failed, error.Message);
            return null;
        }

        await CommitAsync(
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

    /// <summary>Persists the state between two rounds and, if possible, opens the next round in the same write.</summary>
    private async Task StartNextRoundAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    )
    {
        var next = state with { Spec = RoundDecisions.Coming(state), NextSpec = null };
        if (
            next.Spec!.Privacy is not null
            && (next.BudgetRounds is null || state.NextSpec is not null)
        )
            next = next with
            {
                BudgetRounds = await CountBudgetAsync(next, population: 0, cancellationToken),
            };

        if (next.Succeeded >= next.BudgetRounds)
        {
            // If a failed round used the rest of the budget, the last weights have no version yet. A failed job registers them.
            await EndAsync(
                next,
                next is { Succeeded: > 0, Unversioned: false }
                    ? FederatedJobPhase.Succeeded
                    : FederatedJobPhase.Failed,
                RoundDecisions.BudgetSpent(next.Spec)
            );
            return;
        }

        // Cleanup charges a round to its devices, and may only run once that round is persisted. With per-device
        // budgets, the next round therefore opens in a second write, which TransitionAsync starts immediately.
        var hasDeviceBudget = next.Spec!.Privacy is { DeviceEpsilon: > 0 };
        var mustPersistFirst =
            hasDeviceBudget && next.LastRound?.Round != _state.Current.LastRound?.Round;

        if (next.PauseRequested)
            next = next with { Phase = FederatedJobPhase.Paused, PauseRequested = false };
        else if (!mustPersistFirst && (next.OpenAt is not { } opening || Now >= opening))
        {
            try
            {
                if (hasDeviceBudget)
                    await EnsureCleanedUpAsync();
                next = await OpenAsync(next, cancellationToken);
            }
            catch (Exception error)
            {
                // A failure to sample the next cohort must not prevent the finished round from being persisted.
                LogOpenFailed(_logger, error, Job);
                next = next with { OpenAt = Now + RetryInterval };
            }
        }

        if (IsIn(next, RoundPhase.Open))
            ResetRoundTracking();
        await TransitionAsync(next, cancellationToken);
    }

    /// <summary>Counts the total number of successful rounds that the privacy budget allows.</summary>
    private static async Task<int> CountBudgetAsync(
        FederatedJobState state,
        long population,
        CancellationToken cancellationToken
    ) =>
        state.Succeeded
        + await DedicatedThread.RunAsync(
            () =>
                FederatedPlanner.CountAffordable(
                    state.Spec!,
                    state.Privacy,
                    state.Spec!.Stop.Rounds - state.Succeeded,
                    population
                ),
            cancellationToken
        );

    /// <summary>Returns the state with the next round open, or with a retry time if too few devices are available.</summary>
    private async Task<FederatedJobState> OpenAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    )
    {
        var spec = state.Spec!;
        var round = (state.Round?.Round ?? 0) + 1;
        var seed =
            spec.Seed == 0
                ? (long)(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)) >> 11)
                : RoundPlans.Seed(spec.Seed, round + ((long)_redraws << 32));
        await _draws.RefundAsync(spec, round, cancellationToken);
        var cohort = await _draws.DrawAsync(
            spec,
            seed,
            [.. state.Earlier.SelectMany(packed => DeviceNumbers.Unpack(packed.Span))],
            cancellationToken
        );

        if (cohort.Members is { } drawn && drawn.Count < spec.Cohort.Quorum)
        {
            // Poisson sampling needs a new seed to produce a different cohort. A fixed-size sample only grows when
            // more devices register.
            var isPoisson = spec.Cohort.Selection is CohortSelection.Poisson;
            if (isPoisson)
                _redraws++;

            // Waiting for devices does not favor large cohorts as long as no cohort can reach the quorum.
            var raisesRate = isPoisson && cohort.Population >= spec.Cohort.Quorum;
            return state with
            {
                ResampledCohorts = state.ResampledCohorts + (raisesRate ? 1 : 0),
                OpenAt = Now + RetryInterval,
                Error =
                    $"Waiting for devices: {drawn.Count} of {cohort.Population} eligible devices were sampled, but a round needs {spec.Cohort.Quorum}.",
            };
        }

        // The cost of a round depends on the number of eligible devices, which is known only now.
        if (FederatedPlanner.IsAmplified(spec))
        {
            var affordable = await CountBudgetAsync(state, cohort.Population, cancellationToken);
            if (affordable <= state.Succeeded && state.Succeeded < spec.Stop.Rounds)
                return state with
                {
                    OpenAt = Now + RetryInterval,
                    Error =
                        $"Waiting for devices: with {cohort.Population} eligible devices and a quorum of {spec.Cohort.Quorum}, a round would exceed the privacy budget. Lower cohort.quorum, or add devices.",
                };
            state = state with { BudgetRounds = affordable };
        }

        cohort = await _draws.ReserveAsync(spec, round, cohort, cancellationToken);
        if (cohort.Members?.Count < spec.Cohort.Quorum)
        {
            await _draws.RefundAsync(spec, round, cancellationToken);
            return state with
            {
                OpenAt = Now + RetryInterval,
                Error =
                    "Waiting for devices: another job has reserved the remaining privacy budget of the sampled devices.",
            };
        }

        _redraws = 0;
        var members = cohort.Members is null ? default : DeviceNumbers.Pack(cohort.Members);
        var plan = RoundPlans.Make(state, round, seed, cohort, CountLeaves(spec, cohort), Now);
        LogOpened(_logger, Job, round, plan.Target, plan.Leaves);
        return state with
        {
            Phase = FederatedJobPhase.Running,
            Round = plan,
            RoundPhase = RoundPhase.Open,
            LabelSets = cohort.LabelSets,
            Members = members,
            IsReserved = spec.Privacy is { DeviceEpsilon: > 0 },
            Population = cohort.Population,
            Earlier =
            [
                .. (cohort.Members is null ? state.Earlier : state.Earlier.Prepend(members)).Take(
                    spec.Cohort.SitOutRounds
                ),
            ],
            SealedAt = null,
            OpenAt = null,
            Error = null,
        };
    }

    /// <summary>Returns the packed numbers of the devices whose updates were accepted in a sealed round.</summary>
    private async Task<ReadOnlyMemory<byte>> FindDevicesAsync(
        RoundPlan plan,
        CancellationToken cancellationToken
    )
    {
        // A device can appear twice in a buffered round.
        SortedSet<long> devices = [];
        for (var leaf = 0; leaf < plan.Leaves; leaf++)
            await foreach (
                var row in _ledger.ReadAsync(
                    Job,
                    plan.Round,
                    leaf,
                    withData: false,
                    cancellationToken
                )
            )
                devices.Add(row.Device);
        return DeviceNumbers.Pack([.. devices]);
    }

    private int CountLeaves(FederatedSpec spec, Cohort cohort)
    {
        // Secure aggregation must not reveal the sum of a subset of the cohort.
        if (spec.Secure is not null)
            return 1;

        var silos = _membership.CurrentSnapshot.Members.Values.Count(member =>
            member.Status == SiloStatus.Active
        );
        var target = cohort.Members?.Count ?? RoundPlans.Target(spec.Cohort);
        var wanted = (target + _options.ClientsPerLeaf - 1) / _options.ClientsPerLeaf;
        return Math.Max(1, Math.Min(silos, wanted));
    }
}
