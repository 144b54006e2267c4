using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Feedback;
using OrleansMl.Core.Serving.Traffic;

namespace OrleansMl.Grains.Serving.Traffic;

/// <summary>Computes the statistics of a model's traffic experiments, and compares their versions.</summary>
internal sealed class ExperimentAnalysis(
    string model,
    ModelTrafficState state,
    IReadOnlyList<OutcomeTally> currentOutcomes,
    IReadOnlyDictionary<int, ArmQuality> currentQuality
)
{
    private const int MaxEndedExperiments = 10;

    public static OutcomeTally Outcome(IReadOnlyList<OutcomeTally> outcomes, int version) =>
        outcomes.FirstOrDefault(outcome => outcome.Version == version)
        ?? new OutcomeTally { Version = version };

    public static ArmTally Arm(IReadOnlyList<ArmTally> arms, int version) =>
        arms.FirstOrDefault(arm => arm.Version == version) ?? new ArmTally { Version = version };

    public TrafficSnapshot Snapshot()
    {
        var best = BestProbabilities();
        return new TrafficSnapshot
        {
            Model = model,
            Experiment = state.Experiment,
            Since = state.Experiment == 0 ? null : state.Since,
            Policy = state.Policy,
            Arms =
            [
                .. state
                    .Arms.Select(arm => arm.Version)
                    .Concat(currentOutcomes.Select(outcome => outcome.Version))
                    .Concat(best.Keys)
                    .Concat(currentQuality.Keys)
                    .Distinct()
                    .Order()
                    .Select(version => Statistics(version, best)),
            ],
            Shadows = state.Shadows,
            Canary = state.Canary,
            CanaryStepRequests = state.Canary is { } canary
                ? Arm(state.StepArms, canary.Candidate).Requests
                : null,
            Decisions = state.Decisions,
        };
    }

    /// <summary>Selects the experiment to compare when the caller names none.</summary>
    public ExperimentResults DefaultResults()
    {
        // A new test without data must not be answered with the results of the previous one.
        var isTesting =
            state.Policy is { Canary: not null } or { Bandit: not null } or { Split.Count: > 1 };
        return
            !isTesting
            && VersionsOf(state.Arms, currentOutcomes, currentQuality).Count < 2
            && state.Ended is [var last, ..]
            ? last
            : CurrentResults();
    }

    public ExperimentResults ResultsOf(long experiment) =>
        state.Ended.Prepend(CurrentResults()).FirstOrDefault(each => each.Experiment == experiment)
        ?? throw new NotFoundException(
            $"Model '{model}' has no results of experiment {experiment}. The current experiment is {state.Experiment}.{ListEnded()}"
        );

    public VersionComparison Compare(
        ExperimentResults results,
        IReadOnlyList<OutcomeTally> outcomes,
        IReadOnlyDictionary<int, ArmQuality> quality,
        int? baseline,
        int? candidate,
        double confidence
    )
    {
        var (first, second) = ChooseVersions(
            results,
            VersionsOf(results.Arms, outcomes, quality),
            baseline,
            candidate
        );
        return new VersionComparison
        {
            Model = model,
            Experiment = results.Experiment,
            EndedAt = results.EndedAt,
            Baseline = first,
            Candidate = second,
            Confidence = confidence,
            Metrics =
            [
                .. VersionComparisons.Compare(
                    Arm(results.Arms, first),
                    Arm(results.Arms, second),
                    Outcome(outcomes, first),
                    Outcome(outcomes, second),
                    results.Outcome,
                    confidence
                ),
                .. VersionComparisons.CompareQuality(
                    quality.GetValueOrDefault(first),
                    quality.GetValueOrDefault(second),
                    confidence
                ),
            ],
        };
    }

    /// <summary>Returns the ended experiments, including the current one if it has anything to compare.</summary>
    public IReadOnlyList<ExperimentResults> EndExperiment(DateTimeOffset now) =>
        VersionsOf(state.Arms, currentOutcomes, currentQuality).Count < 2
            ? state.Ended
            :
            [
                CurrentResults() with
                {
                    EndedAt = now,
                },
                .. state.Ended.Take(MaxEndedExperiments - 1),
            ];

    private (int Baseline, int Candidate) ChooseVersions(
        ExperimentResults results,
        List<int> known,
        int? baseline,
        int? candidate
    )
    {
        if (known.Count == 0)
            throw new NotFoundException(
                $"Experiment {results.Experiment} of model '{model}' has no requests or outcomes yet.{ListEnded()}"
            );

        var first = baseline ?? results.Canary?.Stable ?? known[0];
        var second = candidate ?? results.Canary?.Candidate ?? known[^1];
        foreach (var version in new[] { first, second })
        {
            if (!known.Contains(version))
                throw new NotFoundException(
                    $"Version {version} of model '{model}' has no requests or outcomes in experiment {results.Experiment}. Versions with data: {string.Join(", ", known)}.{ListEnded()}"
                );
        }
        if (first == second)
            throw new InvalidInputException(
                $"The baseline and the candidate are both version {first}. Choose two different versions to compare."
            );
        return (first, second);
    }

    private ExperimentResults CurrentResults() =>
        new()
        {
            Experiment = state.Experiment,
            Outcome = state.Policy?.Outcome ?? OutcomeKind.Binary,
            Arms = [.. state.Arms.Select(arm => arm with { Latencies = [] })],
            QualityMetric = state.Policy?.Canary?.QualityMetric,
            Canary = state.Canary,
        };

    private ArmStatistics Statistics(int version, IReadOnlyDictionary<int, double> best)
    {
        var arm = Arm(state.Arms, version);
        var outcome = Outcome(currentOutcomes, version);
        var succeeded = arm.Requests - arm.Errors - arm.Cached;
        return new ArmStatistics
        {
            Version = version,
            Requests = arm.Requests,
            Errors = arm.Errors,
            MeanSeconds = succeeded == 0 ? null : arm.Seconds / succeeded,
            P50Seconds = LatencyHistogram.Percentile(arm.Latencies, 0.5),
            P95Seconds = LatencyHistogram.Percentile(arm.Latencies, 0.95),
            P99Seconds = LatencyHistogram.Percentile(arm.Latencies, 0.99),
            Outcomes = outcome.Count,
            GroundTruthOutcomes = currentQuality.GetValueOrDefault(version)?.Outcomes,
            Quality = currentQuality.GetValueOrDefault(version)?.Metric,
            MeanOutcome = outcome.Count == 0 ? null : outcome.Sum / outcome.Count,
            BestProbability = best.TryGetValue(version, out var probability) ? probability : null,
        };
    }

    // Estimates each version's probability of being the best, with the posteriors that silos use for routing.
    private IReadOnlyDictionary<int, double> BestProbabilities()
    {
        const int Draws = 10_000;
        if (state.Policy?.Bandit is not { } bandit)
            return new Dictionary<int, double>();

        var arms = currentOutcomes
            .Select(outcome => outcome.Version)
            .Concat(state.Arms.Select(arm => arm.Version))
            .Distinct()
            .Order()
            .Select(version =>
                (
                    version,
                    ArmPosterior.Of(bandit, state.Policy.Outcome, Outcome(currentOutcomes, version))
                )
            )
            .ToList();
        if (arms.Count == 0)
            return new Dictionary<int, double>();

        // A fixed seed makes the estimate reproducible for the same statistics.
        return new ThompsonSampling(arms, 0).BestProbabilities(
            new TrafficRandom((ulong)state.Experiment),
            Draws
        );
    }

    private string ListEnded() =>
        state.Ended is { Count: > 0 } ended
            ? $" Ended experiments that can be compared (--experiment): {string.Join(", ", ended.Select(each => each.Experiment))}."
            : "";

    private static List<int> VersionsOf(
        IReadOnlyList<ArmTally> arms,
        IReadOnlyList<OutcomeTally> outcomes,
        IReadOnlyDictionary<int, ArmQuality> quality
    ) =>
        [
            .. arms.Select(arm => arm.Version)
                .Union(outcomes.Select(outcome => outcome.Version))
                .Union(quality.Keys)
                .Order(),
        ];
}
