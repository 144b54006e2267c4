using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Configuration;
using OrleansMl.Services.Federated;
using OrleansMl.Services.Federated.Selection;

namespace OrleansMl.Grains.Federated.Jobs;

/// <summary>Samples the next round's cohort, reserves its privacy budget and plans the round.</summary>
internal sealed class RoundOpener(
    string job,
    CohortDraws draws,
    IClusterMembershipService membership,
    FederatedOptions options,
    TimeProvider time,
    ILogger logger
)
{
    private int _redraws;

    private DateTimeOffset Now => time.GetUtcNow();

    /// <summary>Returns the state with the next round open, or with a retry time if too few devices are available.</summary>
    public async Task<FederatedJobState> OpenAsync(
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
        await draws.RefundAsync(spec, round, cancellationToken);
        var cohort = await draws.DrawAsync(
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
                OpenAt = Now + StepAttempts.RetryInterval,
                Error =
                    $"Waiting for devices: {drawn.Count} of {cohort.Population} eligible devices were sampled, but a round needs {spec.Cohort.Quorum}.",
            };
        }

        // The cost of a round depends on the number of eligible devices, which is known only now.
        if (FederatedPlanner.IsAmplified(spec))
        {
            var affordable = await RoundAccounting.CountAffordableAsync(
                state,
                cohort.Population,
                cancellationToken
            );
            if (affordable <= state.Succeeded && state.Succeeded < spec.Stop.Rounds)
                return state with
                {
                    OpenAt = Now + StepAttempts.RetryInterval,
                    Error =
                        $"Waiting for devices: with {cohort.Population} eligible devices and a quorum of {spec.Cohort.Quorum}, a round would exceed the privacy budget. Lower cohort.quorum, or add devices.",
                };
            state = state with { BudgetRounds = affordable };
        }

        cohort = await draws.ReserveAsync(spec, round, cohort, cancellationToken);
        if (cohort.Members?.Count < spec.Cohort.Quorum)
        {
            await draws.RefundAsync(spec, round, cancellationToken);
            return state with
            {
                OpenAt = Now + StepAttempts.RetryInterval,
                Error =
                    "Waiting for devices: another job has reserved the remaining privacy budget of the sampled devices.",
            };
        }

        _redraws = 0;
        var members = cohort.Members is null ? default : DeviceNumbers.Pack(cohort.Members);
        var plan = RoundPlans.Make(state, round, seed, cohort, CountLeaves(spec, cohort), Now);
        logger.LogOpened(job, round, plan.Target, plan.Leaves);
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

    private int CountLeaves(FederatedSpec spec, Cohort cohort)
    {
        // Secure aggregation must not reveal the sum of a subset of the cohort.
        if (spec.Secure is not null)
            return 1;

        var silos = membership.CurrentSnapshot.Members.Values.Count(member =>
            member.Status == SiloStatus.Active
        );
        var target = cohort.Members?.Count ?? RoundPlans.Target(spec.Cohort);
        var wanted = (target + options.ClientsPerLeaf - 1) / options.ClientsPerLeaf;
        return Math.Max(1, Math.Min(silos, wanted));
    }
}
