using System.Text.Json;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Search;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Search;

/// <summary>Keeps the slots of one attempt of a search busy with trials, until the trials or the budget run out.</summary>
/// <param name="elapsed">Returns the time that the search has used, in all its attempts.</param>
internal sealed partial class TrialScheduler(
    WorkContext<SearchDocument, SearchState> work,
    SearchState initial,
    IReadOnlyList<NamedSpace> spaces,
    SearchPlan plan,
    SearchTrials trials,
    Func<TimeSpan> elapsed,
    TimeProvider time,
    ILogger logger,
    CancellationToken stop
) : IDisposable
{
    /// <summary>The characters of JSON that the trials may fill; a task's checkpoint holds two million.</summary>
    private const int MaxTrialsLength = 1_500_000;

    /// <summary>A checkpoint holds all trials, so each trial lengthens the time between checkpoints by this much.</summary>
    private static readonly TimeSpan CheckpointPeriodPerTrial = TimeSpan.FromMilliseconds(5);

    /// <summary>How long past its budget a search waits for its first score. On a busy machine, a late model is better than none.</summary>
    private static readonly TimeSpan FirstTrialGrace = TimeSpan.FromMinutes(1);

    /// <summary>The same if the first trial must embed the whole dataset, which no budget can shorten.</summary>
    private static readonly TimeSpan EmbeddingGrace = TimeSpan.FromHours(12);

    /// <summary>Caps a single wait, because timers cannot exceed 49 days but a budget can.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromDays(1);

    // Either n-grams or the encoder alone can be far better than both, so all three run whatever the budget.
    private readonly int _requiredTrials = spaces.Any(space => space.Text is TextFeatures.Ngrams)
        ? 3
        : 1;
    private readonly Dictionary<int, Task<SearchTrial>> _running = [];
    private readonly CancellationTokenSource _cancellation =
        CancellationTokenSource.CreateLinkedTokenSource(stop);
    private SearchState _state = initial;
    private int _trialsLength = initial.Trials.Sum(LengthOf);
    private (double Seconds, TimeSpan At) _checkpointed = (initial.Seconds, TimeSpan.Zero);

    /// <summary>Runs trials, and returns the state with their scores.</summary>
    /// <param name="reserved">The part of the budget that is initially kept for the steps after the trials.</param>
    public async Task<SearchState> RunAsync(MemberSelection selection, TimeSpan reserved)
    {
        while (_state.Configuration.Length == 0)
        {
            ResumeTrials();
            StartNewTrials(reserved);
            if (_running.Count == 0)
                break;

            // The slots are filled first, so that they do not wait for this write.
            await CheckpointIfDueAsync();

            // Until one trial has a score, the search waits past its budget.
            var remaining = HasFirstScores()
                ? work.Document.Budget - elapsed() - reserved
                : work.Document.Budget
                    + (_state.Encoders is null ? FirstTrialGrace : EmbeddingGrace)
                    - elapsed();
            var next = await TimedWait.ForAnyAsync(
                _running.Values,
                ClampWait(remaining),
                time,
                stop
            );
            if (next is not Task<SearchTrial> finished)
            {
                if (remaining > MaxWait)
                    continue;
                break;
            }

            var trial = await finished;
            _running.Remove(trial.Number);
            _state = WithTrial(_state, trial) with { Seconds = elapsed().TotalSeconds };
            _trialsLength += trial.IsEnded ? LengthOf(trial) : 0;
            reserved = await selection.ReserveAsync(_state, stop);
        }

        // Trials that are still running would finish too late, so they count with the folds that they have.
        foreach (var number in _running.Keys)
            _state = WithTrial(
                _state,
                await trials.ReadPartialAsync(_state.Trials[number - 1], stop)
            );
        await CancelAsync();
        return _state;
    }

    /// <summary>Cancels the trials that are still running.</summary>
    public async Task CancelAsync()
    {
        await _cancellation.CancelAsync();
        await AwaitedWork.JoinAsync(_running.Values);
        await trials.CancelAsync(_running.Keys);
    }

    public void Dispose() => _cancellation.Dispose();

    private async Task CheckpointIfDueAsync()
    {
        if (
            _state.Seconds > _checkpointed.Seconds
            && elapsed() - _checkpointed.At >= CheckpointPeriodPerTrial * _state.Trials.Count
        )
        {
            _checkpointed = (_state.Seconds, elapsed());
            await work.ReportAsync(
                _state.Trials.Count(t => t.IsEnded),
                work.Document.Trials,
                "trials",
                _state
            );
        }
    }

    /// <summary>Fills free slots with unfinished trials that are not pruned.</summary>
    private void ResumeTrials()
    {
        foreach (
            var trial in _state.Trials.Where(t => !t.IsEnded && !_running.ContainsKey(t.Number))
        )
        {
            if (_running.Count >= _state.Parallel)
                return;

            if (trial.Folds > 0)
            {
                // Null means that the decision waits for an earlier trial's score.
                var survives = plan.SurvivesPruning(trial, _state.Trials);
                if (survives is false)
                {
                    _state = WithTrial(_state, trial with { IsPruned = true });
                    _trialsLength += LengthOf(trial);
                }
                if (survives is not true)
                    continue;
            }

            Start(trial);
        }
    }

    private void StartNewTrials(TimeSpan reserved)
    {
        while (
            _running.Count < _state.Parallel
            && _state.Trials.Count < work.Document.Trials
            && _trialsLength < MaxTrialsLength
            && (
                _state.Trials.Count < _requiredTrials || work.Document.Budget - elapsed() > reserved
            )
            && plan.Next(_state.Trials) is { } next
        )
        {
            _state = _state with { Trials = [.. _state.Trials, next] };
            Start(next);
            LogTrial(work.Id, next.Number, next.Space, JsonSerializer.Serialize(next.Values));
        }
    }

    private void Start(SearchTrial trial) =>
        _running.Add(
            trial.Number,
            trials.RunAsync(
                trial,
                plan.FindPruningBaseline(trial, _state.Trials),
                HasFirstScores() ? _ => Task.CompletedTask : ShowPreparation(work, _state),
                _cancellation.Token
            )
        );

    /// <summary>Shows a trial's preparation of the rows as the search's progress, because embedding them can take hours.</summary>
    private static Func<WorkProgress, Task> ShowPreparation(
        WorkContext<SearchDocument, SearchState> work,
        SearchState state
    )
    {
        var hasPrepared = false;
        return progress =>
        {
            if (progress.Unit == ProgressText.PreparedRows)
            {
                hasPrepared = true;
                return work.ReportAsync(progress);
            }

            return hasPrepared
                ? work.ReportAsync(
                    state.Trials.Count(t => t.IsEnded),
                    work.Document.Trials,
                    "trials"
                )
                : Task.CompletedTask;
        };
    }

    /// <summary>The first trial computes the embeddings, and must not lose to a quicker one that does without them.</summary>
    private bool HasFirstScores() =>
        _state.Trials.Any(trial => trial.Folds > 0)
        && (
            _state.Encoders is null
            || _state.Trials.Take(_requiredTrials).All(trial => trial.Folds > 0 || trial.IsEnded)
        );

    private static int LengthOf(SearchTrial trial) =>
        JsonSerializer.Serialize(trial, ContractsJson.Options).Length;

    private static TimeSpan ClampWait(TimeSpan wait) =>
        TimeSpan.FromTicks(Math.Clamp(wait.Ticks, 0, MaxWait.Ticks));

    private static SearchState WithTrial(SearchState state, SearchTrial trial) =>
        state with
        {
            Trials = [.. state.Trials.Select(t => t.Number == trial.Number ? trial : t)],
        };

    [LoggerMessage(LogLevel.Debug, "Search {Search}: trial {Trial} is {Space} {Values}")]
    private partial void LogTrial(string search, int trial, string space, string values);
}
