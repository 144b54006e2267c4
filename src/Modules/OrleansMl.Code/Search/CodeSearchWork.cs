using OrleansMl.Code.Running;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Code;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Code.Search;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Code.Search;

/// <summary>
/// Runs a hyperparameter search over a script's or notebook's parameters. Each trial is a task of its own. A trial is checkpointed
/// before it is submitted and before it is pruned, so a resumed search finds the same tasks.
/// </summary>
public sealed class CodeSearchWork(
    IGrainFactory grains,
    ITrackingStore tracking,
    CodeInputs inputs,
    IProjects projects,
    TimeProvider time
) : IWork<CodeSearchDocument, CodeSearchState>, IDerivedWork<CodeSearchDocument, CodeSearchState>
{
    /// <summary>When this many trials fail before one completes, the code is broken rather than its parameters.</summary>
    private const int MaxInitialFailures = 5;

    private static readonly TimeSpan CheckPeriod = TimeSpan.FromMilliseconds(500);

    public static WorkTraits Traits => new() { Title = "Tune" };

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> FindInputsAsync(
        CodeSearchDocument document,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        return inputs.FindWithoutParametersAsync(document.GetSpace().Example, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<CodeSearchState> RunAsync(
        WorkContext<CodeSearchDocument, CodeSearchState> work,
        CancellationToken stop
    )
    {
        ArgumentNullException.ThrowIfNull(work);

        var document = work.Document;
        var state = work.Checkpoint
            ?? new CodeSearchState
            {
                Metric = document.Metric,
                Maximize = document.Direction is SearchDirection.Maximize,
            };
        var startedAt = time.GetTimestamp();
        var earlierSeconds = state.Seconds;
        var earlierFailures = Count(state, CodeTrialPhase.Failed);
        var plan = new CodeSearchPlan(document);
        var trials = new CodeTrials(
            grains,
            tracking,
            work.Id,
            projects.OwnerOf(work.Id),
            document,
            CodeInputs.GetPinnedDatasets(document.GetSpace().Example, work.MadeOf),
            time
        );
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(stop);

        try
        {
            foreach (var trial in state.Trials)
                await trials.AdoptAsync(trial, waiting.Token);

            while (!IsOverBudget() && !IsBroken())
            {
                await StartTrialsAsync();
                if (trials.Running.Count == 0)
                    break;

                await TimedWait.ForAnyAsync(trials.Running, CheckPeriod, time, stop);
                foreach (var trial in Running(state))
                {
                    if (await trials.CheckAsync(trial, stop) is { } ended)
                        await EndAsync(ended);
                }
            }

            foreach (var trial in Running(state))
                await EndAsync(trial with { Phase = CodeTrialPhase.Unfinished });
        }
        catch (Exception error)
        {
            await waiting.CancelAsync();
            await AwaitedWork.JoinAsync(trials.Running);

            // After a drain or a lost lease, the next attempt waits for the same trials.
            if (
                WorkError.IsFinal(error)
                || await AwaitedWork.IsCancelledAsync(grains.GetGrain<IWorkGrain>(work.Id), time)
            )
                await Task.WhenAll(Running(state).Select(trials.StopAsync));
            throw;
        }
        finally
        {
            await waiting.CancelAsync();
        }

        return Finish(state, document, IsOverBudget(), trials.HasAmbiguousRuns);

        double Seconds() => earlierSeconds + time.GetElapsedTime(startedAt).TotalSeconds;

        bool IsOverBudget() => Seconds() >= document.Budget?.TotalSeconds;

        bool IsBroken() =>
            state.Best is null
            && Count(state, CodeTrialPhase.Failed) - earlierFailures >= MaxInitialFailures;

        async Task StartTrialsAsync()
        {
            while (
                trials.Running.Count < document.Parallel
                && state.Trials.Count < document.Trials
                && plan.Next(state.Trials) is { } values
            )
            {
                var number = state.Trials.Count + 1;
                var trial = new CodeTrial
                {
                    Number = number,
                    Task = $"{work.Id}.t{number}",
                    Values = values,
                };
                await SaveAsync([.. state.Trials, trial]);
                await trials.AdoptAsync(trial, waiting.Token);
            }
        }

        async Task EndAsync(CodeTrial ended)
        {
            await SaveAsync([
                .. state.Trials.Select(trial => trial.Number == ended.Number ? ended : trial),
            ]);
            if (ended.Phase is CodeTrialPhase.Pruned or CodeTrialPhase.Unfinished)
                await trials.StopAsync(ended);
        }

        Task SaveAsync(IReadOnlyList<CodeTrial> all)
        {
            state = WithBest(state with { Trials = all, Seconds = Seconds() }, document);
            var ended = all.Count - Count(state, CodeTrialPhase.Running);
            return work.ReportAsync(ended, document.Trials, "trials", state);
        }
    }

    private static List<CodeTrial> Running(CodeSearchState state) =>
        [.. state.Trials.Where(trial => trial.Phase is CodeTrialPhase.Running)];

    private static int Count(CodeSearchState state, CodeTrialPhase phase) =>
        state.Trials.Count(trial => trial.Phase == phase);

    private static CodeSearchState WithBest(CodeSearchState state, CodeSearchDocument document) =>
        CodeLeaderboard.Rank(state).First() is { Phase: CodeTrialPhase.Completed } best
            ? state with
            {
                Best = best,
                Parameters = document.GetSpace().GetParameters(best.Values),
            }
            : state;

    private static CodeSearchState Finish(
        CodeSearchState state,
        CodeSearchDocument document,
        bool isOverBudget,
        bool hasAmbiguousRuns
    )
    {
        if (state.Best is null)
            throw new InvalidInputException(
                state.Trials.LastOrDefault(trial => trial.Error is not null) is { } failed
                    ? $"No trial completed. Trial {failed.Number} (task {failed.Task}) failed: {failed.Error}"
                    : "No trial completed within the time budget. Increase 'budget'."
            );

        var notes = new List<string>();
        if (state.Trials.Count < document.Trials)
            notes.Add(
                $"The search ended after {state.Trials.Count} of {document.Trials} trials because {(isOverBudget ? "its time budget was used up" : "the sampler found no untried values")}."
            );
        if (hasAmbiguousRuns)
            notes.Add(
                $"At least one trial logged '{state.Metric}' in several MLflow runs. The trial's score was taken from the newest of those runs. To report one score for the whole trial, log it in a parent MLflow run."
            );
        if (
            state.Trials.Where(trial => trial.Phase is CodeTrialPhase.Completed).ToList()
                is { Count: > 2 } completed
            && completed.TrueForAll(trial => trial.Score.Equals(state.Best.Score))
        )
            notes.Add("All trials have the same score. Check that the code uses the parameters.");
        return state with { Notes = notes };
    }
}
