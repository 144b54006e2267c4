using OrleansMl.Contracts.Search;
using OrleansMl.Core.Training;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Search;

/// <summary>
/// Decides which trial to run next and which to prune. A trial depends only on the seed and on sufficiently older, finished trials, never on
/// completion order, so the same seed yields the same trials for the same settings, however many slots are free.
/// </summary>
/// <param name="metrics">The metrics to optimize.</param>
/// <param name="method">The sampling algorithm.</param>
/// <param name="parallel">The number of concurrent trials.</param>
internal sealed class SearchPlan(
    IReadOnlyList<NamedSpace> spaces,
    IReadOnlyList<string> metrics,
    SearchMethod method,
    long seed,
    int parallel
)
{
    /// <summary>The pruning factor: one in this many trials continues after the first fold.</summary>
    private const int Halving = 3;

    private const int Tries = 50;

    /// <summary>The lag, in trials, before a result influences sampling.</summary>
    private readonly int _window = Math.Max(8, 2 * parallel);

    /// <summary>Returns the next trial, or null if earlier trials must finish first or the space is exhausted.</summary>
    /// <param name="trials">All trials so far, ordered by number.</param>
    public SearchTrial? Next(IReadOnlyList<SearchTrial> trials)
    {
        var number = trials.Count + 1;
        var place = number - 1;
        foreach (var (space, values) in Begin())
        {
            if (place-- == 0)
                return Of(space, values);
        }

        var known = trials.Take(Math.Max(0, number - _window)).ToList();
        if (known.Any(trial => !trial.IsEnded))
            return null;

        var random = SplitMix64.For(seed, RandomPurpose.Search, number);
        for (var i = 0; i < Tries; i++)
        {
            var space = Choose(known, ref random);
            var values = ParzenSampler.Draw(
                space.Space,
                method is SearchMethod.Random
                    ? []
                    :
                    [
                        .. Rank(known.Where(trial => trial.Space == space.Name))
                            .Select(trial => trial.Values),
                    ],
                ref random,
                space.StartupTrials
            );
            if (
                !trials.Any(trial =>
                    trial.Space == space.Name
                    && trial.Values.Count == values.Count
                    && !trial.Values.Except(values).Any()
                )
            )
                return Of(space, values);
        }
        return null;

        SearchTrial Of(NamedSpace space, IReadOnlyDictionary<string, string> values) =>
            new()
            {
                Number = number,
                Space = space.Name,
                Values = values,
            };
    }

    /// <summary>Checks whether a trial continues after its first fold: it must be the best of its space, or in the top third (at least three) of the trials up to it.</summary>
    /// <returns>Null if an earlier trial has not finished its first fold.</returns>
    public bool? SurvivesPruning(SearchTrial trial, IReadOnlyList<SearchTrial> trials)
    {
        var before = trials.Take(trial.Number).ToList();
        if (before.Any(other => other.Folds == 0 && other.Error is null))
            return null;
        var ranked = Rank(before.Select(AtFirstFold)).ToList();

        // The best trial of each model family is a candidate for the ensemble.
        if (ranked.Find(other => other.Space == trial.Space)?.Number == trial.Number)
            return true;

        return ranked.FindIndex(other => other.Number == trial.Number)
            < Math.Max(Halving, (ranked.Count + Halving - 1) / Halving);
    }

    /// <summary>Returns the fold scores that a trial must keep up with: those of the best much earlier trial of its space.</summary>
    public PruningBaseline? FindPruningBaseline(
        SearchTrial trial,
        IReadOnlyList<SearchTrial> trials
    )
    {
        var earlier = trials
            .Take(Math.Max(0, trial.Number - _window))
            .Where(other => other.Space == trial.Space && other.IsDone);
        return
            metrics is [var metric]
            && Rank(earlier).FirstOrDefault() is { FoldScores.Count: > 0 } best
            ? new PruningBaseline(metric, best.FoldScores)
            : null;
    }

    /// <summary>Returns the scored trials, best first.</summary>
    public IEnumerable<SearchTrial> Rank(IEnumerable<SearchTrial> trials) =>
        TrialRanking.Order(trials, metrics);

    /// <summary>Returns a trial as it was after one fold, so that a decision does not depend on how far other trials have advanced.</summary>
    private SearchTrial AtFirstFold(SearchTrial trial) =>
        metrics is [var metric] && trial.FoldScores is [var first, ..]
            ? trial with
            {
                IsPruned = false,
                Metrics = new Dictionary<string, double> { [metric] = first },
            }
            : trial;

    /// <summary>Enumerates the spaces' initial trials round-robin, those of the leading spaces first.</summary>
    private IEnumerable<(NamedSpace Space, IReadOnlyDictionary<string, string> Values)> Begin() =>
        Enumerable
            .Range(0, spaces.Max(space => space.First.Count))
            .SelectMany(round =>
                spaces
                    .Where(space => round < space.First.Count)
                    .Select(space => (space, space.First[round]))
            )
            .OrderByDescending(trial => trial.space.IsLeading);

    /// <summary>Samples a space, favoring the one with the best trial but excluding none.</summary>
    private NamedSpace Choose(IReadOnlyList<SearchTrial> known, ref SplitMix64 random)
    {
        var open = spaces.Where(space => space.Space.Dimensions.Count > 0).ToList();
        if (open.Count == 0)
            return spaces[0];
        var order = Rank(known).Select(trial => trial.Space).Distinct().ToList();
        var ranked = open.OrderBy(space =>
                order.IndexOf(space.Name) is >= 0 and var place ? place : int.MaxValue
            )
            .ToList();
        var drawn = random.NextBelow((1L << ranked.Count) - 1) + 1;
        return ranked[ranked.Count - 1 - (int)Math.Log2(drawn)];
    }
}
