using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Training;
using OrleansMl.Platform;

namespace OrleansMl.Core.Search;

/// <summary>Tells the user which model families an automatic search did not try.</summary>
internal static class SearchCoverage
{
    /// <summary>The code of the warning. It belongs to the search and not to its model, so promotion rules cannot test it.</summary>
    public const string WarningCode = "untried_families";

    /// <summary>Returns the families of which no trial has a score or an error.</summary>
    public static List<string> FindUntried(SearchState state, IReadOnlyList<NamedSpace> spaces)
    {
        var tried = state
            .Trials.Where(trial => trial.Folds > 0 || trial.Error is not null)
            .Select(trial => trial.Space)
            .ToHashSet();
        return
        [
            .. spaces
                .GroupBy(space => space.Family)
                .Where(family => !family.Any(space => tried.Contains(space.Name)))
                .Select(family => family.Key),
        ];
    }

    /// <summary>Adds the untried families, a suggested budget and a warning to a search whose trials have ended.</summary>
    public static SearchState Report(
        SearchState state,
        SearchDocument search,
        IReadOnlyList<NamedSpace> spaces
    )
    {
        if (search.Training is not null)
            return state;

        if (IsUnsuitable(ModelFamilies.Kernel))
            state = state with
            {
                Notes =
                [
                    .. state.Notes,
                    $"Kernel models were left out of the search, because the inputs have more than {KernelSpaces.MaxFeatures} features after encoding.",
                ],
            };

        if (!HostPlatform.CanTrainTrees)
            state = state with
            {
                Notes =
                [
                    .. state.Notes,
                    $"Tree models were left out of the search, because LightGBM is not available on {HostPlatform.Name}.",
                ],
            };

        var untried = FindUntried(state, spaces);
        if (untried.Count == 0)
            return state;

        var families = spaces.DistinctBy(space => space.Family).Count();
        long? seconds =
            state.Trials.Count(trial => trial.IsEnded) >= search.Trials
                ? null
                : SuggestSeconds(
                    Math.Max(search.Budget.TotalSeconds, state.Seconds),
                    families,
                    families - untried.Count
                );
        var (limit, fix) = seconds switch
        {
            null => ("trial limit", $"Set 'trials' to {spaces.Count} or more."),
            < 120 => ("time budget", $"Try a budget of {seconds}s or more."),
            _ => ("time budget", $"Try a budget of {seconds / 60}m or more."),
        };
        var warning = new TrainingWarning
        {
            Code = WarningCode,
            Message =
                $"The search reached its {limit} before it tried these model families: {string.Join(", ", untried)}. One of them may be much better than the chosen model. {fix}",
        };
        return state with
        {
            UntriedFamilies = untried,
            SuggestedBudgetSeconds = seconds,
            Warnings = [warning],
        };

        bool IsUnsuitable(string family) =>
            !search.ExcludeModels.Contains(family) && spaces.All(space => space.Family != family);
    }

    /// <summary>Extrapolates from the tried families, doubled because the later families cost more, and rounds up.</summary>
    private static long SuggestSeconds(double spent, int families, int tried)
    {
        var seconds = 2 * spent * families / Math.Max(1, tried);
        var unit = seconds <= 120 ? 10 : 60;
        return (long)Math.Ceiling(seconds / unit) * unit;
    }
}
