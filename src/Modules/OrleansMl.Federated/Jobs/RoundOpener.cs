using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Federated.Evaluations;
using OrleansMl.Federated.Selection;

namespace OrleansMl.Federated.Jobs;

/// <summary>Samples the next round's cohort, reserves its privacy budget and plans the round.</summary>
internal sealed class RoundOpener(
    string job,
    CohortDraws draws,
    Func<int> countSilos,
    FederatedOptions options,
    TimeProvider time,
    ILogger logger,
    IClusterUpgrade? upgrade = null
)
{
    private DateTimeOffset Now => time.GetUtcNow();

    /// <summary>Returns the state with the next round open, or with a retry time if too few devices are available.</summary>
    public async Task<FederatedJobState> OpenAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    )
    {
        var spec = state.Spec!;
        var round = (state.Round?.Round ?? 0) + 1;
        var measure = RoundPlans.FindMeasurement(state);
        var isUpgradeOpen =
            state.NeedsStatistics()
            && upgrade is not null
            && await upgrade.IsOpenAsync(cancellationToken);
        state = state with { SamplingKey = state.SamplingKey ?? CreateKey(spec.Seed) };

        // Devices sit out only of training.
        var resting =
            measure is null && spec.Cohort.Selection is not CohortSelection.Arrival
                ? state
                    .Earlier.Take(spec.Cohort.SitOutRounds)
                    .SelectMany(packed => DeviceNumbers.Unpack(packed.Span))
                    .ToHashSet()
                : [];
        var failed = state.LastRound is { Phase: RoundPhase.Failed } last ? last : null;
        var held = await HeldOutRound.FindAsync(
            draws,
            state,
            failed?.Declined,
            hasFailed: failed is not null,
            cancellationToken
        );
        await draws.RefundAsync(spec, round, cancellationToken);
        var cohort = await draws.DrawAsync(
            spec,
            state.SamplingKey,
            state.NextDraw,
            resting,
            measure is null ? state.Contributors : default,
            held?.Group,
            cancellationToken
        );
        cohort = cohort with { Population = held?.Devices ?? cohort.Population };
        var fitted = held?.Cohort
            ?? (
                cohort.Population < spec.Cohort.Size
                    ? await draws.FitAsync(spec, cancellationToken)
                    : spec.Cohort
            );

        var isPoisson = spec.Cohort.Selection is CohortSelection.Poisson;
        if (cohort.Members is { } drawn && drawn.Count < fitted.Quorum)
        {
            var shortage =
                resting.Count > 0 || cohort.Population < fitted.Quorum
                    ? await DeviceShortage.FindAsync(
                        draws,
                        spec with
                        {
                            Cohort = fitted,
                        },
                        resting,
                        cancellationToken
                    )
                    : null;

            var isResampled = isPoisson && cohort.Population >= spec.Cohort.Quorum;
            return (isPoisson ? RoundSchedule.SkipDraw(state) : state) with
            {
                ResampledCohorts = state.ResampledCohorts + (isResampled ? 1 : 0),
                OpenAt = Now + StepAttempts.RetryInterval,
                Error = shortage
                    ?? $"Waiting for devices: {drawn.Count} of {cohort.Population} eligible devices were sampled, but a round needs {fitted.Quorum}.",
            };
        }

        cohort = await draws.ReserveAsync(spec, round, cohort, cancellationToken);
        if (cohort.Members?.Count < fitted.Quorum)
        {
            await draws.RefundAsync(spec, round, cancellationToken);
            return state with
            {
                OpenAt = Now + StepAttempts.RetryInterval,
                Error =
                    "Waiting for devices: another job has reserved the remaining privacy budget of the sampled devices.",
            };
        }

        var seed =
            spec.Seed == 0
                ? (long)(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)) >> 11)
                : RoundPlans.Seed(spec.Seed, round);
        var members = cohort.Members is null ? default : DeviceNumbers.Pack(cohort.Members);
        var plan = RoundPlans.Make(
            state,
            round,
            seed,
            cohort,
            CountLeaves(spec, cohort),
            Now,
            isUpgradeOpen
        );
        plan = plan with { Group = held?.Group };
        if (fitted != spec.Cohort)
            plan = plan with { Size = Math.Min(plan.Size, fitted.Size), Quorum = fitted.Quorum };
        if (held?.Devices < plan.Target)
            plan = plan with { Target = (int)held.Devices };

        logger.LogOpened(job, round, plan.Target, plan.Leaves);
        return RoundSchedule.Open(
            state,
            plan,
            cohort.TimetableRate,
            options.Devices.IdleSeconds
        ) with
        {
            Phase = FederatedJobPhase.Running,
            RoundPhase = RoundPhase.Open,
            LabelSets = cohort.LabelSets,
            Members = members,
            Reserves = DeviceNumbers.Pack(cohort.Reserves),
            IsReserved = spec.Privacy is { DeviceEpsilon: > 0 },
            Population = cohort.Population,
            IsHoldOutLifted =
                held is null && !state.NeedsStatistics() && HoldOut.GroupOf(spec) is not null,
            Earlier =
            [
                .. (
                    isPoisson && measure is null ? state.Earlier.Prepend(members) : state.Earlier
                ).Take(spec.Cohort.SitOutRounds),
            ],
            SealedAt = null,
            OpenAt = null,
            Error = null,
        };
    }

    private static byte[] CreateKey(long seed) =>
        seed == 0
            ? RandomNumberGenerator.GetBytes(CohortLottery.KeyBytes)
            : SHA256.HashData(BitConverter.GetBytes(seed));

    private int CountLeaves(FederatedSpec spec, Cohort cohort)
    {
        // Secure aggregation must not reveal the sum of a subset of the cohort.
        if (spec.Secure is not null)
            return 1;

        var target = cohort.Members?.Count ?? RoundPlans.Target(spec.Cohort);
        var wanted = (target + options.ClientsPerLeaf - 1) / options.ClientsPerLeaf;
        return Math.Max(1, Math.Min(countSilos(), wanted));
    }
}
