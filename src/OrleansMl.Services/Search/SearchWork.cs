using System.Text.Json;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Search;
using OrleansMl.Core.Work;
using OrleansMl.Services.Training;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Search;

/// <summary>
/// Runs a hyperparameter search on the available slots and trains the best configuration. Each trial is a task of its own, so it
/// survives a silo failure and never runs twice. A search that resumes from its checkpoint samples the same trials, and finds their tasks.
/// </summary>
public sealed partial class SearchWork(
    IGrainFactory grains,
    SearchSetup beginning,
    SearchFinalizer end,
    PastSearches past,
    TimeProvider time,
    ILogger<SearchWork> logger
) : IWork<SearchDocument, SearchState>, IDerivedWork<SearchDocument, SearchState>
{
    /// <summary>The task kind.</summary>
    public const string Kind = "search";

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

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> FindInputsAsync(
        SearchDocument document,
        CancellationToken cancellationToken
    ) => await beginning.FindSourcesAsync(document, cancellationToken);

    /// <inheritdoc/>
    public async Task<bool> IsReusableAsync(SearchState result, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(result);
        return result.Version is { } version
            && await grains
                .GetGrain<IModelGrain>(version.Name)
                .GetVersionAsync(version.Version, cancellationToken)
                is not null;
    }

    /// <inheritdoc/>
    public async Task<SearchState> RunAsync(
        WorkContext<SearchDocument, SearchState> work,
        CancellationToken stop
    )
    {
        ArgumentNullException.ThrowIfNull(work);

        var startedAt = time.GetTimestamp();
        var document = work.Document;
        var state = work.Checkpoint ?? await beginning.FindAsync(document, work.MadeOf, stop);
        state = RetryCancelledTrials(state);
        var earlierSeconds = state.Seconds;

        var spaces = await beginning.ListSpacesAsync(document, state, stop);
        var plan = new SearchPlan(
            spaces,
            state.Metrics,
            document.Method,
            document.Seed,
            state.Parallel
        );
        var trials = new SearchTrials(grains, work.Id, document, state, spaces, time);
        var selection = end.CreateSelection(document, spaces, trials);
        var reserved = await selection.ReserveAsync(state, stop);
        // Either n-grams or the encoder alone can be far better than both, so all three run whatever the budget.
        var requiredTrials = spaces.Any(space => space.Text is TextFeatures.Ngrams) ? 3 : 1;
        var trialsLength = state.Trials.Sum(LengthOf);
        var checkpointed = (state.Seconds, At: TimeSpan.Zero);
        var running = new Dictionary<int, Task<SearchTrial>>();
        using var trialCancellation = CancellationTokenSource.CreateLinkedTokenSource(stop);

        try
        {
            while (state.Configuration.Length == 0)
            {
                state = StartTrials(state);
                if (running.Count == 0)
                    break;

                // The slots are filled first, so that they do not wait for this write.
                if (
                    state.Seconds > checkpointed.Seconds
                    && Elapsed() - checkpointed.At >= CheckpointPeriodPerTrial * state.Trials.Count
                )
                {
                    checkpointed = (state.Seconds, Elapsed());
                    await work.ReportAsync(
                        state.Trials.Count(t => t.IsEnded),
                        document.Trials,
                        "trials",
                        state
                    );
                }

                // Until one trial has a score, the search waits past its budget.
                var remaining = HasFirstScores(state, requiredTrials)
                    ? document.Budget - Elapsed() - reserved
                    : document.Budget
                        + (state.Encoders is null ? FirstTrialGrace : EmbeddingGrace)
                        - Elapsed();
                var next = await TimedWait.ForAnyAsync(
                    running.Values,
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
                running.Remove(trial.Number);
                state = WithTrial(state, trial) with { Seconds = Elapsed().TotalSeconds };
                trialsLength += trial.IsEnded ? LengthOf(trial) : 0;
                reserved = await selection.ReserveAsync(state, stop);
            }

            // Trials that are still running would finish too late, so they count with the folds that they have.
            foreach (var number in running.Keys)
                state = WithTrial(
                    state,
                    await trials.ReadPartialAsync(state.Trials[number - 1], stop)
                );
            await CancelTrialsAsync();

            if (state.Configuration.Length == 0)
            {
                if (Elapsed() > document.Budget)
                    state = state with
                    {
                        Notes =
                        [
                            .. state.Notes,
                            "The search ran past its time budget so that the first trial could finish. Increase the budget to compare more models.",
                        ],
                    };

                state = state with { Seconds = Elapsed().TotalSeconds };
                state = await SearchFinalizer.ChooseAsync(
                    SearchCoverage.Report(state, document, spaces),
                    document,
                    spaces,
                    selection,
                    document.Budget - Elapsed(),
                    stop
                );
                await work.ReportAsync(
                    new WorkProgress { Done = state.Trials.Count, Unit = "trials" },
                    state
                );
            }

            state = await end.TrainAsync(work.Id, state, document.RowClass, stop);

            // A mean over some folds cannot be compared with a mean over all of them.
            var ranked = plan.Rank(state.Trials).OrderByDescending(trial => trial.IsDone);
            await past.AddAsync(work.Id, document, state, ranked, stop);
            return state with { Seconds = Elapsed().TotalSeconds };
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // After a drain or a lost lease, the next attempt may already be waiting for these trials.
            if (await AwaitedWork.IsCancelledAsync(grains.GetGrain<IWorkGrain>(work.Id), time))
                await Task.WhenAll(CancelTrialsAsync(), end.CancelAsync(work.Id));
            throw;
        }

        TimeSpan Elapsed() => TimeSpan.FromSeconds(earlierSeconds) + time.GetElapsedTime(startedAt);

        async Task CancelTrialsAsync()
        {
            await trialCancellation.CancelAsync();
            await AwaitedWork.JoinAsync(running.Values);
            await trials.CancelAsync(running.Keys);
        }

        void Start(SearchTrial trial, SearchState current) =>
            running.Add(
                trial.Number,
                trials.RunAsync(
                    trial,
                    plan.FindPruningBaseline(trial, current.Trials),
                    HasFirstScores(current, requiredTrials)
                        ? _ => Task.CompletedTask
                        : ShowPreparation(work, current),
                    trialCancellation.Token
                )
            );

        // Fills the free slots: first with unfinished trials that are not pruned, then with newly sampled ones.
        SearchState StartTrials(SearchState current)
        {
            foreach (
                var trial in current.Trials.Where(t => !t.IsEnded && !running.ContainsKey(t.Number))
            )
            {
                if (running.Count >= current.Parallel)
                    return current;

                if (trial.Folds > 0)
                {
                    // Null means that the decision waits for an earlier trial's score.
                    var survives = plan.SurvivesPruning(trial, current.Trials);
                    if (survives is false)
                    {
                        current = WithTrial(current, trial with { IsPruned = true });
                        trialsLength += LengthOf(trial);
                    }
                    if (survives is not true)
                        continue;
                }

                Start(trial, current);
            }

            while (
                running.Count < current.Parallel
                && current.Trials.Count < document.Trials
                && trialsLength < MaxTrialsLength
                && (current.Trials.Count < requiredTrials || document.Budget - Elapsed() > reserved)
                && plan.Next(current.Trials) is { } next
            )
            {
                current = current with { Trials = [.. current.Trials, next] };
                Start(next, current);
                LogTrial(work.Id, next.Number, next.Space, JsonSerializer.Serialize(next.Values));
            }
            return current;
        }
    }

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
    private static bool HasFirstScores(SearchState state, int requiredTrials) =>
        state.Trials.Any(trial => trial.Folds > 0)
        && (
            state.Encoders is null
            || state.Trials.Take(requiredTrials).All(trial => trial.Folds > 0 || trial.IsEnded)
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

    /// <summary>Reopens the trials that a stopping silo of release 0.2.0 cancelled, and stored as failed.</summary>
    private static SearchState RetryCancelledTrials(SearchState state) =>
        state with
        {
            Trials =
            [
                .. state.Trials.Select(trial =>
                    trial.Error == "it was cancelled" ? trial with { Error = null } : trial
                ),
            ],
        };
}
