using System.Security.Cryptography;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Configuration;
using OrleansMl.Services.Federated.Rounds;
using OrleansMl.Services.Federated.Selection;
using OrleansMl.Services.Federated.Starting;

namespace OrleansMl.Grains.Federated.Jobs;

/// <summary>From one round to the next.</summary>
internal sealed partial class FederatedJobGrain
{
    private int _draw;

    /// <summary>The spec with a version to begin with; null while a run makes it, or when none will come.</summary>
    private async Task<FederatedSpec?> FindStartAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    )
    {
        var spec = state.Spec!;
        if (spec.Model.Start is not null)
            return spec;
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
        catch (Exception error)
            when (error is InvalidInputException or NotFoundException or ConflictException)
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

    /// <summary>Writes the state between two rounds; the next round opens with the same write, if it may.</summary>
    private async Task GoOnAsync(FederatedJobState state, CancellationToken cancellationToken)
    {
        var next = state with { Spec = RoundDecisions.Coming(state), NextSpec = null };
        if (
            next.Spec!.Privacy is not null
            && (next.BudgetRounds is null || state.NextSpec is not null)
        )
            next = next with { BudgetRounds = await CountBudgetAsync(next, cancellationToken) };
        if (next.Succeeded >= next.BudgetRounds)
        {
            await EndAsync(
                next,
                next.Succeeded > 0 ? FederatedJobPhase.Succeeded : FederatedJobPhase.Failed,
                RoundDecisions.BudgetSpent(next.Spec)
            );
            return;
        }
        if (next.PauseRequested)
            next = next with { Phase = FederatedJobPhase.Paused, PauseRequested = false };
        else if (next.OpenAt is not { } opening || Now >= opening)
        {
            try
            {
                next = await OpenAsync(next, cancellationToken);
            }
            catch (Exception error)
            {
                // The round that ended must not wait for the next one's cohort.
                LogOpenFailed(_logger, error, Job);
                next = next with { OpenAt = Now + RepeatAfter };
            }
        }
        if (IsIn(next, RoundPhase.Open))
            ForgetRound();
        await MoveAsync(next, cancellationToken);
    }

    /// <summary>Rounds that may succeed in all before the privacy budget is spent.</summary>
    private static async Task<int> CountBudgetAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    ) =>
        state.Succeeded
        + await OwnThread.RunAsync(
            () =>
                FederatedPlanner.CountAffordable(
                    state.Spec!,
                    state.Privacy,
                    state.Spec!.Stop.Rounds - state.Succeeded
                ),
            cancellationToken
        );

    /// <summary>The state with the next round open, or, when there are too few devices, with the time to look again.</summary>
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
                : RoundPlans.Seed(spec.Seed, round + ((long)_draw << 32));
        var cohort = await _draws.DrawAsync(
            spec,
            seed,
            [.. state.Earlier.SelectMany(packed => DeviceNumbers.Unpack(packed.Span))],
            cancellationToken
        );
        if (cohort.Members is { } drawn && drawn.Count < spec.Cohort.Quorum)
        {
            // A draw that gave too few would give them again with the same seed; where a number is drawn, more devices help alone.
            if (spec.Cohort.Selection is CohortSelection.Poisson)
                _draw++;
            return state with
            {
                OpenAt = Now + RepeatAfter,
                Error =
                    $"Waiting for devices: {drawn.Count} of {cohort.Population} eligible devices were sampled, but a round needs {spec.Cohort.Quorum}.",
            };
        }
        _draw = 0;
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

    /// <summary>The devices whose updates count in a round that is sealed, packed.</summary>
    private async Task<ReadOnlyMemory<byte>> FindDevicesAsync(
        RoundPlan plan,
        CancellationToken cancellationToken
    )
    {
        // One may be there twice where rounds are buffered.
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
        // Under masks nobody shall learn the sum of a part of the cohort.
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
