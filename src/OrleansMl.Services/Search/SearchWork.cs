using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Search;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Search;

/// <summary>
/// Runs a hyperparameter search on the available slots and trains the best configuration. Each trial is a task of its own, so it
/// survives a silo failure and never runs twice. A search that resumes from its checkpoint samples the same trials, and finds their tasks.
/// </summary>
public sealed class SearchWork(
    IGrainFactory grains,
    SearchSetup beginning,
    SearchFinalizer end,
    PastSearches past,
    SearchSamples samples,
    TimeProvider time,
    ILogger<SearchWork> logger
) : IWork<SearchDocument, SearchState>, IDerivedWork<SearchDocument, SearchState>
{
    /// <summary>The task kind.</summary>
    public const string Kind = "search";

    private const string RestartNote =
        "The search started again from its first trial, because an upgrade changed the default settings.";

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
        var state = await ResumeOrBeginAsync(work, stop);
        var earlierSeconds = state.Seconds;

        var spaces = await beginning.ListSpacesAsync(document, state, stop);
        var plan = new SearchPlan(
            spaces,
            state.Metrics,
            document.Method,
            document.Seed,
            state.Parallel
        );
        // The budget is for training, and sampling a large table could use it up before the first trial.
        earlierSeconds += time.GetElapsedTime(startedAt).TotalSeconds;
        var sample = await samples.StoreAsync(
            state,
            spaces[0],
            (done, all) => work.ReportAsync(done, all, ProgressText.PreparedRows),
            stop
        );
        startedAt = time.GetTimestamp();

        var trials = new SearchTrials(grains, work.Id, document, state, spaces, sample, time);
        var selection = end.CreateSelection(document, spaces, trials);
        var reserved =
            state.Configuration.Length == 0
                ? await selection.ReserveAsync(state, stop)
                : TimeSpan.Zero;
        using var scheduler = new TrialScheduler(
            work,
            state,
            spaces,
            plan,
            trials,
            Elapsed,
            time,
            logger,
            stop
        );

        try
        {
            state = await scheduler.RunAsync(selection, reserved);
            if (state.Configuration.Length == 0)
                state = await ChooseAsync(work, state, spaces, selection, Elapsed, stop);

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
                await Task.WhenAll(scheduler.CancelAsync(), end.CancelAsync(work.Id));
            throw;
        }

        TimeSpan Elapsed() => TimeSpan.FromSeconds(earlierSeconds) + time.GetElapsedTime(startedAt);
    }

    /// <summary>Trials with unknown defaults cannot be continued or compared, but a configuration that they have led to can be trained.</summary>
    private async Task<SearchState> ResumeOrBeginAsync(
        WorkContext<SearchDocument, SearchState> work,
        CancellationToken stop
    )
    {
        if (
            work.Checkpoint is { } reached
            && (
                DefaultsRevisions.IsKnown(reached.DefaultsRevision)
                || reached.Configuration.Length > 0
            )
        )
            return reached;

        var state = await beginning.FindAsync(work.Document, work.MadeOf, stop);
        return work.Checkpoint is null
            ? state
            : state with
            {
                Notes = [RestartNote, .. state.Notes],
            };
    }

    /// <summary>Chooses the configuration to train, and stores the choice in a checkpoint.</summary>
    private static async Task<SearchState> ChooseAsync(
        WorkContext<SearchDocument, SearchState> work,
        SearchState state,
        IReadOnlyList<NamedSpace> spaces,
        MemberSelection selection,
        Func<TimeSpan> elapsed,
        CancellationToken stop
    )
    {
        var document = work.Document;
        if (elapsed() > document.Budget)
            state = state with
            {
                Notes =
                [
                    .. state.Notes,
                    "The search ran past its time budget so that the first trial could finish. Increase the budget to compare more models.",
                ],
            };

        state = state with { Seconds = elapsed().TotalSeconds };
        state = await SearchFinalizer.ChooseAsync(
            SearchCoverage.Report(state, document, spaces),
            document,
            spaces,
            selection,
            document.Budget - elapsed(),
            stop
        );
        await work.ReportAsync(
            new WorkProgress { Done = state.Trials.Count, Unit = "trials" },
            state
        );
        return state;
    }
}
