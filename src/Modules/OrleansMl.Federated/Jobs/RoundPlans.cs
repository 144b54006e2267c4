using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Training.Schedules;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Federated.Core.Rounds.Strategies;
using OrleansMl.Federated.Evaluations;
using OrleansMl.Federated.Selection;
using OrleansMl.Updates.Measurements;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Jobs;

/// <summary>Pure functions that build round plans from a job's spec.</summary>
internal static class RoundPlans
{
    private const int OrderPurpose = 1;
    private const int MaskPurpose = 2;

    /// <summary>Derives a seed in the range 0 to 2⁵³ − 1, which every client language represents exactly.</summary>
    public static long Seed(long seed, long purpose)
    {
        var first = new SplitMix64((ulong)seed);
        return (long)(new SplitMix64(first.Next() ^ (ulong)purpose).Next() >> 11);
    }

    /// <summary>Creates the plan of a round that opens now.</summary>
    /// <param name="state">The job's state with the round's spec, weights and initial model.</param>
    /// <param name="round">The round number.</param>
    /// <param name="seed">The seed of the cohort.</param>
    /// <param name="cohort">The devices that may take part.</param>
    /// <param name="leaves">The number of leaf grains that receive updates.</param>
    /// <param name="now">The current time.</param>
    /// <param name="isUpgradeOpen">Whether a silo of the previous release may combine the round. It expects each column only once.</param>
    public static RoundPlan Make(
        FederatedJobState state,
        int round,
        long seed,
        Cohort cohort,
        int leaves,
        DateTimeOffset now,
        bool isUpgradeOpen = false
    )
    {
        var spec = state.Spec!;
        var target = cohort.Members?.Count ?? Target(spec.Cohort);
        var measure =
            isUpgradeOpen && state.NeedsStatistics()
                ? MeasurementPlans.ForDeclaredColumns(spec)
                : FindMeasurement(state);
        var plan = measure is null
            ? Device(state, round, seed, target)
            : Measure(state, measure, round, target);
        return new RoundPlan
        {
            Job = spec.Name,
            Round = round,
            Plan = plan,
            Base =
                state.IsWithoutNewDue() ? state.Start!.WithoutNew!.Value
                : state.Bases.Count > 0 ? state.Bases[^1]
                : JobModels.NoWeights,
            IsWithoutNew = state.IsWithoutNewDue(),
            Earlier = [.. state.Bases.SkipLast(1)],
            BaseBytes = state.Start?.BaseBytes ?? 0,
            Layout = state.Start?.Layout ?? JobModels.NoWeights,
            Leaves = leaves,
            // Poisson sampling must accept every sampled device; a cap would change the sampling probabilities.
            Size =
                spec.Cohort.Selection is CohortSelection.Poisson
                    ? target
                    : Math.Min(spec.Cohort.Size, target),
            Target = target,
            Quorum = spec.Cohort.Quorum,
            OpenedAt = now,
            Deadline = now + spec.Cohort.Deadline,
            ScaleBits = measure is null
                ? RoundScale.Bits(spec)
                : RingQuantizer.Of(MeasurementPlans.RingOf(measure, null)).ScaleBits,
            ClipNorm = measure is null ? ClipNorm(state) : MeasurementLayout.MaxNorm(measure),
            CohortSeed = seed,
            Durability = spec.Durability,
        };
    }

    /// <summary>Returns what the next round measures, or null if it trains.</summary>
    public static DeviceMeasurement? FindMeasurement(FederatedJobState state)
    {
        if (state.NeedsStatistics())
            return MeasurementPlans.ForStatistics(state.Spec!);
        return state.IsEvaluationDue
            ? MeasurementPlans.ForEvaluation(
                state.Spec!,
                state.IsWithoutNewDue() ? state.Start!.ScoreWithoutNew() : state.Start!.Scoring!
            )
            : null;
    }

    /// <summary>Returns how many devices may receive the task when they are admitted in arrival order.</summary>
    public static int Target(CohortSpec cohort) =>
        (int)Math.Min(int.MaxValue, Math.Ceiling(cohort.Size * cohort.Overprovision));

    /// <summary>Returns the oldest round whose base weights an update may use.</summary>
    public static int Oldest(FederatedSpec spec, int round) =>
        spec.Strategy.Type == FedBuff.Type
            ? Math.Max(
                1,
                round - (int)spec.Strategy.Parameters.GetValueOrDefault("max_staleness", 10)
            )
            : round;

    /// <summary>
    /// Returns the packed devices that sit out the open round. Empty for a sampled cohort, which already excludes them.
    /// </summary>
    public static ReadOnlyMemory<byte> GetExcludedDevices(FederatedJobState state) =>
        state is { Members.IsEmpty: true, Earlier.Count: > 0, Round.Plan.Measure: null }
            ? DeviceNumbers.Pack([
                .. state
                    .Earlier.SelectMany(static packed => DeviceNumbers.Unpack(packed.Span))
                    .Distinct()
                    .Order(),
            ])
            : default;

    private static double ClipNorm(FederatedJobState state)
    {
        if (state.Spec!.Privacy is not { } privacy)
            return 0;
        if (privacy.Adaptive is not null && state.Newest is { ClipNorm: > 0 } newest)
            return newest.ClipNorm;
        return privacy.Clip;
    }

    private static DevicePlan Measure(
        FederatedJobState state,
        DeviceMeasurement measure,
        int round,
        int devices
    )
    {
        var spec = state.Spec!;
        return new DevicePlan
        {
            Revision = round,
            Model = state.Start?.Describe(spec.Work) ?? JobModels.NoModel,
            Measure = measure,
            Privacy = spec.Privacy is null
                ? null
                : new DevicePrivacy
                {
                    Clip = MeasurementLayout.MaxNorm(measure),
                    Noise = SharedNoise.PartOf(spec, devices),
                },
            Secure = spec.Secure is null ? null : MeasurementPlans.RingOf(measure, spec.Secure),
        };
    }

    private static DevicePlan Device(FederatedJobState state, int round, long seed, int devices)
    {
        var spec = state.Spec!;
        var work = spec.Work;
        var evaluation = spec.Evaluation;
        return new DevicePlan
        {
            // The learning rate and seeds change every round, so each round has its own plan revision.
            Revision = round,
            Model = state.Start!.Describe(work),
            Work = new DeviceWork
            {
                Epochs = work.Epochs,
                Steps = work.Steps,
                Batch = work.Batch,
                LearningRate =
                    work.LearningRate * Math.Pow(work.Decay, round - 1 - state.MeasuredRounds),
                Proximal = work.Proximal,
                MaxExamples = work.MaxExamples,
                Seed = Seed(seed, OrderPurpose),
            },
            Strategy = spec.Strategy.Type,
            Control = ServerStrategies.Create(spec.Strategy, work).Sums > 1,
            Clusters = spec.Model.Clusters,
            Update = new DeviceEncoding
            {
                Encoding = spec.Update.Encoding,
                Share = spec.Update.Share,
                Seed = Seed(seed, MaskPurpose),
            },
            Privacy = spec.Privacy is not null
                ? new DevicePrivacy
                {
                    Clip = ClipNorm(state),
                    Noise = SharedNoise.PartOf(spec, devices),
                }
                : null,
            Secure = spec.Secure,
            Evaluate =
                // q-FedAvg weights updates by the devices' evaluation results.
                spec.Strategy.Type == QFedAvg.Type
                || (
                    evaluation is { DevicesEvery: > 0 }
                    && (round - 1 - state.MeasuredRounds) % evaluation.DevicesEvery == 0
                ),
        };
    }
}
