using System.Text.Json;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Search;
using OrleansMl.Core.Work;
using OrleansMl.Services.Training;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Search;

/// <summary>
/// Tries ways to train, on as many slots as there are, and trains the best: a trial a piece of work, so that none is lost with its silo
/// and none is done twice. What it has found is durable after each trial; whoever goes on with it thinks of the same trials.
/// </summary>
public sealed partial class SearchWork(
    IGrainFactory grains,
    SearchBeginning beginning,
    SearchEnd end,
    PastSearches past,
    TimeProvider time,
    ILogger<SearchWork> logger
) : IWork<SearchDocument, SearchState>, IDerivedWork<SearchDocument, SearchState>
{
    /// <summary>Its kind.</summary>
    public const string Kind = "search";

    /// <summary>Of its time, what is kept at least for the training of what it found.</summary>
    private const double EndShare = 0.15;

    /// <summary>And at most.</summary>
    private const double MostEndShare = 0.45;

    /// <summary>How long past its budget a search waits for its first score. On a busy machine, a late model is better than none.</summary>
    private static readonly TimeSpan FirstTrialGrace = TimeSpan.FromMinutes(1);

    /// <summary>Timers end after 49 days; a budget may be longer.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromDays(1);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> FindInputsAsync(
        SearchDocument document,
        CancellationToken cancellationToken
    ) => await beginning.FindSourcesAsync(document, cancellationToken);

    /// <inheritdoc/>
    public async Task<bool> IsThereAsync(SearchState result, CancellationToken cancellationToken)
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
        var began = time.GetTimestamp();
        var ask = work.Document;
        var state = work.Checkpoint ?? await beginning.FindAsync(ask, work.MadeOf, stop);
        var before = state.Seconds;
        var spaces = await beginning.ListSpacesAsync(ask, state, stop);
        var plan = new SearchPlan(spaces, state.Metrics, ask.Method, ask.Seed, state.Parallel);
        var trials = new SearchTrials(grains, work.Id, ask, state, spaces, time);
        var running = new Dictionary<int, Task<SearchTrial>>();
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        try
        {
            while (state.Configuration.Length == 0)
            {
                state = Start(state);
                if (running.Count == 0)
                    break;
                var left = state.Trials.Any(trial => trial.Folds > 0)
                    ? ask.Budget - Spent() - EndOf(state)
                    : ask.Budget + FirstTrialGrace - Spent();
                var next = await Task.WhenAny([
                    .. running.Values,
                    Task.Delay(
                        left > LongestWait ? LongestWait
                            : left > TimeSpan.Zero ? left
                            : TimeSpan.Zero,
                        time,
                        over.Token
                    ),
                ]);
                if (next is not Task<SearchTrial> ended)
                {
                    stop.ThrowIfCancellationRequested();
                    if (left > LongestWait)
                        continue;
                    break;
                }
                var trial = await ended;
                running.Remove(trial.Number);
                state = Put(state, trial) with { Seconds = Spent().TotalSeconds };
                await work.ReportAsync(
                    state.Trials.Count(t => t.IsEnded),
                    ask.Trials,
                    "trials",
                    state
                );
            }
            // Time is up: what still runs would come too late.
            await over.CancelAsync();
            await trials.CancelAsync(running.Keys);
            if (state.Configuration.Length == 0)
            {
                if (Spent() > ask.Budget)
                    state = state with
                    {
                        Notes =
                        [
                            .. state.Notes,
                            "The search exceeded its budget to finish its first trial. Give it a larger budget to compare more models.",
                        ],
                    };
                state = await end.ChooseAsync(state, ask, spaces, plan, ask.Budget - Spent(), stop);
                await work.ReportAsync(
                    new WorkProgress { Done = state.Trials.Count, Unit = "trials" },
                    state
                );
            }
            state = await end.TrainAsync(work.Id, state, stop);
            await past.AddAsync(work.Id, ask, state, plan.Rank(state.Trials), stop);
            return state with { Seconds = Spent().TotalSeconds };
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            await trials.CancelAsync(running.Keys);
            throw;
        }

        TimeSpan Spent() => TimeSpan.FromSeconds(before) + time.GetElapsedTime(began);

        TimeSpan EndOf(SearchState now) =>
            TimeSpan.FromSeconds(
                Math.Clamp(
                    SearchEnd.SecondsOf(plan.Rank(now.Trials).Take(Math.Min(3, ask.Ensemble))),
                    EndShare * ask.Budget.TotalSeconds,
                    MostEndShare * ask.Budget.TotalSeconds
                )
            );

        SearchState Start(SearchState now)
        {
            foreach (
                var trial in now.Trials.Where(t => !t.IsEnded && !running.ContainsKey(t.Number))
            )
            {
                if (running.Count >= now.Parallel)
                    return now;
                if (trial.Folds > 0 && plan.GoesOn(trial, now.Trials) is var goes and not true)
                {
                    if (goes is false)
                        now = Put(now, trial with { IsLeft = true });
                    continue;
                }
                running.Add(trial.Number, trials.RunAsync(trial, over.Token));
            }
            while (
                running.Count < now.Parallel
                && now.Trials.Count < ask.Trials
                && ask.Budget - Spent() > EndOf(now)
                && plan.Next(now.Trials) is { } next
            )
            {
                now = now with { Trials = [.. now.Trials, next] };
                running.Add(next.Number, trials.RunAsync(next, over.Token));
                LogTrial(work.Id, next.Number, next.Space, JsonSerializer.Serialize(next.Values));
            }
            return now;
        }
    }

    private static SearchState Put(SearchState state, SearchTrial trial) =>
        state with
        {
            Trials = [.. state.Trials.Select(t => t.Number == trial.Number ? trial : t)],
        };

    [LoggerMessage(LogLevel.Debug, "Search {Search}: trial {Trial} is {Space} {Values}")]
    private partial void LogTrial(string search, int trial, string space, string values);
}
