using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Code;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Code.Search;
using OrleansMl.Core.Tracking;
using OrleansMl.Services.Work;

namespace OrleansMl.Code.Search;

/// <summary>Runs, scores and prunes the trials of one attempt of a search. Only one method may run at a time.</summary>
internal sealed class CodeTrials(
    IGrainFactory grains,
    ITrackingStore tracking,
    string search,
    string project,
    CodeSearchDocument document,
    IReadOnlyDictionary<string, string> datasets,
    TimeProvider time
)
{
    private const int MaxErrorLength = 500;
    private const int MaxNamedMetrics = 10;

    private readonly MedianPruner _pruner = new(document.Direction, document.WarmupSteps);
    private readonly Dictionary<int, (Task<WorkSnapshot> End, TrialMetric Metric)> _running = [];

    /// <summary>The ends of the running trials.</summary>
    public IReadOnlyList<Task> Running => [.. _running.Values.Select(trial => trial.End)];

    /// <summary>Whether a trial logged the metric in several runs.</summary>
    public bool HasAmbiguousRuns { get; private set; }

    /// <summary>Takes over a trial from the search's state: starts or awaits it, or learns from its result.</summary>
    public async Task AdoptAsync(CodeTrial trial, CancellationToken cancellationToken)
    {
        var metric = new TrialMetric(tracking, project, trial.Task, document.Metric);
        switch (trial.Phase)
        {
            case CodeTrialPhase.Running:
                var spec = new WorkSpec
                {
                    Kind = document.GetSpace().Kind,
                    Document = document.GetSpace().Write(trial.Values, datasets),
                    SubmittedBy = $"search/{search}",
                    Again = true,
                };
                _running[trial.Number] = (
                    AwaitedWork.DoAsync(Grain(trial), spec, time, cancellationToken),
                    metric
                );
                break;
            case CodeTrialPhase.Completed when document.Pruning:
                await metric.RefreshAsync(cancellationToken);
                _pruner.Add(metric.Curve);
                break;
            case CodeTrialPhase.Pruned or CodeTrialPhase.Unfinished:
                await StopAsync(trial);
                break;
        }
    }

    /// <summary>Returns a running trial's new state, or null if it continues. The caller stops a pruned trial once that is durable.</summary>
    public async Task<CodeTrial?> CheckAsync(CodeTrial trial, CancellationToken cancellationToken)
    {
        var (end, metric) = _running[trial.Number];
        // Read first: the points that are fetched afterwards are then complete.
        var hasEnded = end.IsCompleted;
        if (!hasEnded && !document.Pruning)
            return null;

        await metric.RefreshAsync(cancellationToken);
        if (!hasEnded && !_pruner.ShouldPrune(metric.Curve))
            return null;

        _running.Remove(trial.Number);
        HasAmbiguousRuns |= metric.IsAmbiguous;
        var task = hasEnded
            ? await end
            : await GrainRetry.CallAsync(
                () => Grain(trial).GetAsync(cancellationToken),
                time,
                cancellationToken
            );
        var now = time.GetUtcNow();
        trial = trial with
        {
            RunId = metric.RunId,
            Step = metric.Latest?.Step,
            Seconds = ((task?.EndedAt ?? now) - (task?.StartedAt ?? now)).TotalSeconds,
        };

        return hasEnded
            ? Score(trial, task!, metric)
            : trial with
            {
                Phase = CodeTrialPhase.Pruned,
                Score = double.IsFinite(metric.Latest!.Value) ? metric.Latest.Value : null,
            };
    }

    /// <summary>Cancels a trial's task, if it has one.</summary>
    public Task StopAsync(CodeTrial trial) => AwaitedWork.CancelAsync(Grain(trial), time);

    private CodeTrial Score(CodeTrial trial, WorkSnapshot task, TrialMetric metric)
    {
        if (task.Phase is not WorkPhase.Succeeded)
            return Fail(task.Error ?? "the trial's task was cancelled");

        var results = JsonSerializer
            .Deserialize<CodeResult>(task.Result!, ContractsJson.Options)!
            .Results;
        var written = results.GetValueOrDefault(document.Metric);
        var score = metric.Latest?.Value
            ?? (written.ValueKind is JsonValueKind.Number ? written.GetDouble() : null);
        if (score is not { } value)
        {
            var reported = metric
                .Runs.SelectMany(run => run.Metrics.Select(point => point.Key))
                .Concat(results.Keys)
                .Distinct()
                .Take(MaxNamedMetrics)
                .DefaultIfEmpty("nothing");
            return Fail(
                $"the code did not report a number for '{document.Metric}'; it reported {string.Join(", ", reported)}. Log the missing metric with mlflow.log_metric."
            );
        }

        if (!double.IsFinite(value))
            return Fail($"the last value of '{document.Metric}' is {value}.");

        _pruner.Add(metric.Curve);
        return trial with { Phase = CodeTrialPhase.Completed, Score = value };

        CodeTrial Fail(string error) =>
            trial with
            {
                Phase = CodeTrialPhase.Failed,
                Error = error.Length > MaxErrorLength ? $"{error[..MaxErrorLength]}…" : error,
            };
    }

    private IWorkGrain Grain(CodeTrial trial) => grains.GetGrain<IWorkGrain>(trial.Task);
}
