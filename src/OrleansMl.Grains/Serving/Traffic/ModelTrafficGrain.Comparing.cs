using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Serving.Traffic;

namespace OrleansMl.Grains.Serving.Traffic;

internal sealed partial class ModelTrafficGrain
{
    private const int MaxEndedExperiments = 10;

    public async Task<VersionComparison> CompareAsync(
        int? baseline,
        int? candidate,
        double confidence,
        CancellationToken cancellationToken
    )
    {
        await SyncPolicyAsync(cancellationToken);
        var state = _state.Current;

        // A new test without data must not be answered with the results of the previous one.
        var isTesting =
            state.Policy is { Canary: not null } or { Bandit: not null } or { Split.Count: > 1 };
        var results =
            !isTesting
            && VersionsOf(state.Arms, _outcomes).Count < 2
            && state.Ended is [var last, ..]
                ? last
                : CurrentResults();
        return await CompareAsync(results, baseline, candidate, confidence, cancellationToken);
    }

    public async Task<VersionComparison> CompareExperimentAsync(
        long experiment,
        int? baseline,
        int? candidate,
        double confidence,
        CancellationToken cancellationToken
    )
    {
        await SyncPolicyAsync(cancellationToken);
        var state = _state.Current;
        var results =
            state
                .Ended.Prepend(CurrentResults())
                .FirstOrDefault(each => each.Experiment == experiment)
            ?? throw new NotFoundException(
                $"Model '{Model}' has no results of experiment {experiment}. The current experiment is {state.Experiment}.{ListEnded()}"
            );
        return await CompareAsync(results, baseline, candidate, confidence, cancellationToken);
    }

    private async Task<VersionComparison> CompareAsync(
        ExperimentResults results,
        int? baseline,
        int? candidate,
        double confidence,
        CancellationToken cancellationToken
    )
    {
        if (!(confidence is >= 0.5 and <= 0.9999))
            throw new InvalidInputException(
                $"confidence: expected 0.5 to 0.9999, got {confidence}."
            );

        // Outcomes keep arriving after an experiment has ended.
        var outcomes = results.EndedAt is null
            ? _outcomes
            : await feedback.ReadAsync(Model, results.Experiment, cancellationToken);
        var (first, second) = ChooseVersions(
            results,
            VersionsOf(results.Arms, outcomes),
            baseline,
            candidate
        );
        return new VersionComparison
        {
            Model = Model,
            Experiment = results.Experiment,
            EndedAt = results.EndedAt,
            Baseline = first,
            Candidate = second,
            Confidence = confidence,
            Metrics = VersionComparisons.Compare(
                Arm(results.Arms, first),
                Arm(results.Arms, second),
                Outcome(outcomes, first),
                Outcome(outcomes, second),
                results.Outcome,
                confidence
            ),
        };
    }

    private (int Baseline, int Candidate) ChooseVersions(
        ExperimentResults results,
        List<int> known,
        int? baseline,
        int? candidate
    )
    {
        if (known.Count == 0)
            throw new NotFoundException(
                $"Experiment {results.Experiment} of model '{Model}' has no requests or outcomes yet.{ListEnded()}"
            );

        var first = baseline ?? results.Canary?.Stable ?? known[0];
        var second = candidate ?? results.Canary?.Candidate ?? known[^1];
        foreach (var version in new[] { first, second })
        {
            if (!known.Contains(version))
                throw new NotFoundException(
                    $"Version {version} of model '{Model}' has no requests or outcomes in experiment {results.Experiment}. Versions with data: {string.Join(", ", known)}.{ListEnded()}"
                );
        }
        if (first == second)
            throw new InvalidInputException(
                $"The baseline and the candidate are both version {first}. Choose two different versions to compare."
            );
        return (first, second);
    }

    /// <summary>Returns the ended experiments, including the current one if it has anything to compare.</summary>
    private IReadOnlyList<ExperimentResults> EndExperiment(DateTimeOffset now)
    {
        var state = _state.Current;
        return VersionsOf(state.Arms, _outcomes).Count < 2
            ? state.Ended
            :
            [
                CurrentResults() with
                {
                    EndedAt = now,
                },
                .. state.Ended.Take(MaxEndedExperiments - 1),
            ];
    }

    private ExperimentResults CurrentResults()
    {
        var state = _state.Current;
        return new ExperimentResults
        {
            Experiment = state.Experiment,
            Outcome = state.Policy?.Outcome ?? OutcomeKind.Binary,
            Arms = [.. state.Arms.Select(arm => arm with { Latencies = [] })],
            Canary = state.Canary,
        };
    }

    private string ListEnded() =>
        _state.Current.Ended is { Count: > 0 } ended
            ? $" Ended experiments that can be compared (--experiment): {string.Join(", ", ended.Select(each => each.Experiment))}."
            : "";

    private static List<int> VersionsOf(
        IReadOnlyList<ArmTally> arms,
        IReadOnlyList<OutcomeTally> outcomes
    ) =>
        [
            .. arms.Select(arm => arm.Version)
                .Union(outcomes.Select(outcome => outcome.Version))
                .Order(),
        ];
}
