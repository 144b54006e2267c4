using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Search;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Search;

/// <summary>Runs trials as tasks on training slots.</summary>
internal sealed class SearchTrials(
    IGrainFactory grains,
    string search,
    SearchDocument document,
    SearchState state,
    IReadOnlyList<NamedSpace> spaces,
    TrialSample? sample,
    TimeProvider time
)
{
    private const int FoldsVersion = 1;

    private readonly TrialTasks _tasks = new(grains, search, time);
    private readonly SearchConstraints _constraints = SearchConstraints.Of(document.Constraints);
    private readonly bool _halves = document.Halving
        ?? state.Rows >= SearchSetup.HalvingRows && state.Folds > 1;

    // Folds are scored at the default threshold, where a rare class has an F1 near zero however good the model is.
    private readonly bool _usesFoldScores = !SearchThreshold.TuningChanges(
        state.Metrics[0],
        spaces[0].Space
    );

    /// <summary>How many models the final training is expected to fit at a time, according to the latest complete trial.</summary>
    public int ParallelFits { get; private set; } = 1;

    /// <summary>The rows of the final model as a multiple of those of a trial.</summary>
    public double RowsFactor => sample is null ? 1 : (double)state.Rows / sample.Shard.Rows;

    /// <summary>Runs a trial up to its next rung. A failure is returned as a trial with an error.</summary>
    public async Task<SearchTrial> RunAsync(
        SearchTrial trial,
        PruningBaseline? rival,
        Func<WorkProgress, Task> report,
        CancellationToken cancellationToken
    )
    {
        var until = NextRung(trial);
        var space = spaces.Single(space => space.Name == trial.Space).Space;
        var config = space.Write(trial.Values);
        var spec = new WorkSpec
        {
            Kind = TrialDocument.Kind,
            Document = JsonSerializer.Serialize(
                new TrialDocument(config, state.TrainingSet ?? state.Dataset, until)
                {
                    FoldsVersion = FoldsVersion,
                    DefaultsRevision = state.DefaultsRevision,
                    KeepsNumericIds = state.KeepsNumericIds,
                    Start = state.StartVersion,
                    Sample = sample,
                    Checkpoint = trial.Checkpoint,
                    Rival = document.Halving is null && !_halves ? rival : null,
                    Measures = _constraints.Any && until == state.Folds,
                },
                ContractsJson.Options
            ),
            Needs = GetNeeds(config),
            SubmittedBy = $"search/{search}",
        };

        return WithResult(
            trial,
            await _tasks.DoAsync(trial.Number, until, spec, report, cancellationToken)
        );
    }

    /// <summary>Returns a running trial with the scores that it has stored so far, for a search that is out of time.</summary>
    public async Task<SearchTrial> ReadPartialAsync(
        SearchTrial trial,
        CancellationToken cancellationToken
    )
    {
        var task = await _tasks.FindAsync(trial.Number, NextRung(trial), cancellationToken);
        if (task is { Phase: WorkPhase.Succeeded })
            return WithResult(trial, task);

        if (
            _usesFoldScores
            && Read(task?.Checkpoint) is { } partial
            && partial.FoldScores.Count > trial.Folds
        )
            trial = trial with
            {
                Folds = partial.FoldScores.Count,
                FoldScores = PrimaryScores(partial),
                Metrics = partial
                    .FoldScores.SelectMany(scores => scores)
                    .GroupBy(score => score.Key, score => score.Value)
                    .ToDictionary(metric => metric.Key, metric => metric.Average()),
                Seconds = trial.Seconds + partial.Seconds,
            };
        return trial with { IsStoppedAtDeadline = trial.Folds > 0 };
    }

    /// <summary>Cancels running trials.</summary>
    public Task CancelAsync(IEnumerable<int> trials) =>
        Task.WhenAll(
            from number in trials
            from until in new[] { 1, state.Folds }.Distinct()
            select _tasks.CancelAsync(number, until)
        );

    private int NextRung(SearchTrial trial) => _halves && trial.Folds == 0 ? 1 : state.Folds;

    private SearchTrial WithResult(SearchTrial trial, WorkSnapshot task)
    {
        if (
            task.Phase is not WorkPhase.Succeeded
            || Read(task.Result) is not { Evaluation: { } evaluation } result
        )
            return trial with { Error = task.Error ?? "the trial was cancelled" };

        // All rows are too many for each core to fit a model of its own.
        if (result.HeldOut is not null && sample is null)
            ParallelFits = Math.Max(1, result.ParallelFits);

        var folds = result.IsPruned ? result.FoldScores.Count : NextRung(trial);
        return trial with
        {
            Folds = folds,
            IsDone = folds == state.Folds,
            IsPruned = result.IsPruned,
            Metrics = Served(evaluation.Metrics, result),
            FoldScores = PrimaryScores(result),
            Spread = evaluation.Spread,
            Baseline = evaluation.Baseline,
            Seconds = trial.Seconds + result.Seconds,
            BestIteration = result.Length,
            HeldOut = result.HeldOut,
            Checkpoint = result.Checkpoint,
            Error = _constraints.FindViolation(result),
        };
    }

    /// <summary>Returns the primary metric by fold; empty if it depends on a tuned threshold or is undefined on a fold, such as ROC AUC with one class.</summary>
    private List<double> PrimaryScores(TrialResult result)
    {
        var scores = result
            .FoldScores.Select(fold => fold.GetValueOrDefault(state.Metrics[0], double.NaN))
            .ToList();
        return _usesFoldScores && scores.TrueForAll(double.IsFinite) ? scores : [];
    }

    private static TrialResult? Read(string? json) =>
        json is null ? null : JsonSerializer.Deserialize<TrialResult>(json, ContractsJson.Options);

    // An invalid configuration is still submitted, so that its trial reports the error.
    private static WorkNeeds GetNeeds(string config)
    {
        if (StoredConfigs.Find(config) is not { } parsed)
            return new WorkNeeds { Accelerator = Accelerators.Cpu };

        return new WorkNeeds
        {
            Accelerator = parsed.ChooseAccelerator(),
            Labels = parsed.Compute.Labels,
        };
    }

    private static IReadOnlyDictionary<string, double> Served(
        IReadOnlyDictionary<string, double> metrics,
        TrialResult result
    ) =>
        result.Bytes == 0
            ? metrics
            : new Dictionary<string, double>(metrics)
            {
                ["latency_p99_ms"] = result.LatencyMilliseconds,
                ["size_mb"] = result.Bytes / 1e6,
            };
}
