using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Code;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Families;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Search;

/// <summary>Ranks a search's trials for display.</summary>
public sealed class Leaderboard
{
    /// <summary>Metrics shown in addition to the objectives, if available.</summary>
    private static readonly string[] AdditionalMetrics =
    [
        MetricNames.Accuracy,
        MetricNames.RocAuc,
        MetricNames.PrAuc,
        MetricNames.R2,
    ];

    private readonly Lazy<SearchSpace?> _customSpace;
    private readonly ConcurrentDictionary<string, string> _families = [];

    private Leaderboard(SearchState state, WorkSnapshot task)
    {
        State = state;
        Search = task;
        _customSpace = new(() => SearchForm.TryRead(task.Spec.Document)?.Training);
        Metrics =
        [
            .. state
                .Metrics.Concat(
                    AdditionalMetrics.Where(metric =>
                        state.Trials.Any(t => t.Metrics.ContainsKey(metric))
                    )
                )
                .Distinct(),
        ];
        Ranked =
        [
            .. TrialRanking
                .Order(state.Trials, state.Metrics)
                .OrderByDescending(trial => trial.IsDone),
        ];
    }

    /// <summary>The underlying search state.</summary>
    public SearchState State { get; }

    /// <summary>The search's task.</summary>
    public WorkSnapshot Search { get; }

    /// <summary>The metrics by which trials are compared, primary first.</summary>
    public IReadOnlyList<string> Metrics { get; }

    /// <summary>Trials with scores, the best first.</summary>
    public IReadOnlyList<SearchTrial> Ranked { get; }

    /// <summary>A note if the top trials are statistically indistinguishable.</summary>
    public string? Level
    {
        get
        {
            var metric = State.Metrics[0];
            var done = Ranked.Where(trial => trial.IsDone).ToList();
            if (done.Count < 2 || !done[0].Spread.TryGetValue(metric, out var spread))
                return null;
            var error = spread / Math.Sqrt(Math.Max(1, State.Folds));
            var level = done.Count(trial =>
                Math.Abs(trial.Metrics[metric] - done[0].Metrics[metric]) <= error
            );
            return level > 1
                ? $"The top {level} trials are within one standard error of the best score across {State.Folds} folds ({metric} ± {Text(error)})."
                : null;
        }
    }

    /// <summary>States the folds and rows on which the final model was scored; null until it is trained.</summary>
    public string? ScoreBasis
    {
        get
        {
            if (
                State.Version is not { } version
                || StoredConfigs.Find(State.Configuration)?.CrossValidation is not { } folds
            )
                return null;

            var scored = folds.Tried ?? folds.Folds;
            var rows = State.ScoredRows is { } count ? $" ({count:N0} rows)" : "";
            var shared = scored > State.Folds ? "Some of these" : "These";
            var advice =
                scored == 1
                    ? " One fold gives a noisy score. The key 'tried' in the selected configuration limits how many folds are scored. To score all folds, remove that key and train again."
                    : "";
            return $"{version} was scored on {scored} of {folds.Folds} cross-validation folds{rows}. {shared} rows were also used to select the model, so its scores are optimistic.{advice}";
        }
    }

    /// <summary>Reads a search's results so far, or returns null if there are none.</summary>
    public static Leaderboard? Of(WorkSnapshot work)
    {
        ArgumentNullException.ThrowIfNull(work);
        return
            work.Spec.Kind != CodeSearchState.Kind && (work.Result ?? work.Checkpoint) is { } json
            ? new Leaderboard(
                JsonSerializer.Deserialize<SearchState>(json, ContractsJson.Options)!,
                work
            )
            : null;
    }

    /// <summary>Describes a trial's ensemble weight or Pareto optimality.</summary>
    public string RemarkOn(SearchTrial trial)
    {
        ArgumentNullException.ThrowIfNull(trial);
        return string.Join(
            ", ",
            new[]
            {
                State.Chosen.TryGetValue(trial.Number, out var weight)
                    ? $"ensemble weight {weight} of {State.Chosen.Values.Sum()}"
                    : null,
                IsParetoOptimal(trial) ? "Pareto-optimal" : null,
                trial.IsPruned ? $"pruned after {trial.Folds} of {State.Folds} folds" : null,
                trial.IsStoppedAtDeadline
                    ? $"out of time after {trial.Folds} of {State.Folds} folds"
                    : null,
            }.OfType<string>()
        );
    }

    /// <summary>Returns a trial's display name: its search space, or its model family if the user defined the only space.</summary>
    public string NameOf(SearchTrial trial)
    {
        ArgumentNullException.ThrowIfNull(trial);
        return _customSpace.Value is null ? trial.Space : FamilyOf(trial);
    }

    /// <summary>Returns a trial's model family, such as <c>boosted trees</c>.</summary>
    public string FamilyOf(SearchTrial trial)
    {
        ArgumentNullException.ThrowIfNull(trial);
        if (_customSpace.Value is not { } space)
            return ModelFamilies.Describe(trial.Space);

        // Numbers never change the family, so a search needs to parse only a few configurations.
        var choices = trial.Values.Where(pair =>
            !double.TryParse(pair.Value, CultureInfo.InvariantCulture, out _)
        );
        return _families.GetOrAdd(string.Join('\n', choices), key =>
            space.FindConfig(trial.Values) is { } config
                ? FamilyNames.Of(config)
                : "invalid configuration"
        );
    }

    /// <summary>Whether the search has several metrics, and no other trial is at least as good in all and better in one.</summary>
    public bool IsParetoOptimal(SearchTrial trial) =>
        State.Metrics.Count > 1
        && trial is { IsDone: true }
        && TrialRanking.IsParetoOptimal(trial, State.Trials, State.Metrics);

    /// <summary>Returns a trial's status.</summary>
    public TrialStatus StatusOf(SearchTrial trial) =>
        trial switch
        {
            { Error: not null } => TrialStatus.Failed,
            { IsDone: true } => TrialStatus.Completed,
            { IsPruned: true } => TrialStatus.Pruned,
            { IsStoppedAtDeadline: true } => TrialStatus.OutOfTime,
            _ when State.Configuration.Length > 0 => TrialStatus.OutOfTime,
            _ when Search.EndedAt is not null => TrialStatus.Stopped,
            _ => TrialStatus.InProgress,
        };

    /// <summary>Formats a metric with its spread. Empty if the metric is absent.</summary>
    public static string Score(
        IReadOnlyDictionary<string, double> metrics,
        IReadOnlyDictionary<string, double> spread,
        string metric
    )
    {
        ArgumentNullException.ThrowIfNull(metrics);
        ArgumentNullException.ThrowIfNull(spread);
        return !metrics.TryGetValue(metric, out var value) ? ""
            : spread.TryGetValue(metric, out var deviation) && deviation > 0
                ? $"{Text(value)} ± {Text(deviation)}"
            : Text(value);
    }

    private static string Text(double value) => value.ToString("G4", CultureInfo.InvariantCulture);
}
