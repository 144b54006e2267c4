using OrleansMl.Contracts;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Search;
using OrleansMl.Services.Training;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Search;

/// <summary>Trains the final model from a search's results.</summary>
public sealed class SearchFinalizer(
    IGrainFactory grains,
    RunSubmission submission,
    ILocalArtifacts artifacts,
    TimeProvider time
)
{
    /// <summary>The fraction of the budget by which the final training may be expected to overrun it.</summary>
    private const double Tolerance = 0.05;

    /// <summary>How many folds by time score the final model if the trials used only one.</summary>
    private const int FinalPeriods = 3;

    /// <summary>Starts the selection of a search's final model.</summary>
    internal MemberSelection CreateSelection(
        SearchDocument document,
        IReadOnlyList<NamedSpace> spaces,
        SearchTrials trials
    ) => new(artifacts, document, spaces, trials);

    /// <summary>Chooses the trials that become the model, and writes its configuration.</summary>
    /// <exception cref="InvalidInputException">No trial succeeded.</exception>
    internal static async Task<SearchState> ChooseAsync(
        SearchState state,
        SearchDocument document,
        IReadOnlyList<NamedSpace> spaces,
        MemberSelection selection,
        TimeSpan left,
        CancellationToken cancellationToken
    )
    {
        var ranked = Finalists.Of(state, document.Constraints.Count > 0);
        if (ranked.Count == 0)
            throw new InvalidInputException(ExplainNoFinalist(state, document));

        var seconds =
            (left + (document.Budget * Tolerance)).TotalSeconds
            - FinalTrainingCost.OverheadSeconds(state, document.Budget);
        var best = ranked[0];
        ranked = selection.WithoutSlowTrials(ranked, state, seconds);
        if (ranked[0] != best)
            state = Finalists.NoteTooSlow(state, best, selection.FinalSeconds([best], folds: 1));

        var chosen = await selection.SelectInTimeAsync(ranked, state, seconds, cancellationToken);
        if (chosen is [var (only, _)] && only != best && ranked[0] == best)
            state = Finalists.NoteUnselectedBestTrial(state, ranked[0], only);
        // The estimate is rough, so only a clear overrun is worth a note.
        if (
            selection.FinalSeconds(chosen.Select(choice => choice.Trial), folds: 1)
            > seconds + (document.Budget * Tolerance).TotalSeconds
        )
            state = Finalists.NoteLate(state, chosen[0].Trial);

        state = Finalists.NoteUnfinished(state, chosen.Select(choice => choice.Trial));
        var members = chosen
            .Select(choice => (SpaceOf(choice.Trial), choice.Trial, choice.Weight))
            .ToList();
        var folds = FinalFolds(
            state,
            document,
            spaces[0],
            seconds / selection.FinalSeconds(chosen.Select(choice => choice.Trial), state.Folds)
        );
        return state with
        {
            Chosen = chosen.ToDictionary(choice => choice.Trial.Number, choice => choice.Weight),
            Configuration = FoundConfiguration.Write(
                members,
                folds,
                // A constraint was measured with the trial's number of trees.
                fixesLength: state.SampleRows is null || document.Constraints.Count > 0
            ),
        };

        NamedSpace SpaceOf(SearchTrial trial) => spaces.Single(space => space.Name == trial.Space);
    }

    /// <summary>Cancels the training of a search's final model, if it has begun.</summary>
    internal Task CancelAsync(string search) =>
        AwaitedWork.CancelAsync(grains.GetGrain<ITrainingRunGrain>(RunOf(search)), time);

    /// <summary>Trains the chosen configuration. Every attempt resumes the same run.</summary>
    internal async Task<SearchState> TrainAsync(
        string search,
        SearchState state,
        string? rowClass,
        CancellationToken cancellationToken
    )
    {
        var id = RunOf(search);

        // The key stays out of the published configuration, because nobody would promote a later run of it.
        var configuration = rowClass is null
            ? state.Configuration
            : $"{state.Configuration.TrimEnd()}\nrow_class: \"{rowClass}\"\n";
        var submitted = await GrainRetry.CallAsync(
            () =>
                submission.SubmitAsync(
                    configuration,
                    id,
                    $"search/{search}",
                    priority: 0,
                    reuse: false,
                    _ => { },
                    cancellationToken
                ),
            time,
            cancellationToken
        );
        var run = await AwaitedWork.FinishAsync(grains, submitted, time, cancellationToken);
        if (run is not { Phase: TrainingRunPhase.Succeeded })
            throw new InvalidInputException(
                $"The search's final model could not be trained: {run?.Error ?? "its run was cancelled"}"
            );
        var judged = run.Evaluations.FirstOrDefault(e => e.Split == "cross_validation")
            ?? run.Evaluations[^1];
        return state with
        {
            Run = id,
            Version = run.Version,
            Test = run.Evaluations.FirstOrDefault(e => e.Split == "test"),
            Scores = judged.Metrics,
            ScoredRows = judged.Examples,
            Spread = judged.Spread,
            ConfidenceIntervals = judged.ConfidenceIntervals,
            IntervalMethod = judged.IntervalMethod,
            Baseline = judged.Baseline,
            Notes = [.. state.Notes, .. run.Notes],
            Warnings = state.Warnings is { } own ? [.. own, .. run.Warnings ?? []] : run.Warnings,
        };
    }

    private static string ExplainNoFinalist(SearchState state, SearchDocument document)
    {
        var scored = state.Trials.FirstOrDefault(trial => trial is { Folds: > 0, Error: null });
        if (
            scored is not null
            && state.Metrics.Except(scored.Metrics.Keys).FirstOrDefault() is { } metric
        )
            return $"The metric '{metric}' is undefined on the validation rows, for example because they all have the same target value. Optimize another metric, or add rows with other target values.";

        return state.Trials.FirstOrDefault(trial => trial.Error is not null) is { } failed
            ? $"No trial produced a model. The first error was: {failed.Error}"
            : $"No trial finished within {document.Budget.TotalSeconds:0} s; give the search a larger budget.";
    }

    /// <summary>Returns the final model's cross-validation as YAML; null if it is that of the trials.</summary>
    /// <param name="state">The search.</param>
    /// <param name="space">Any of its spaces.</param>
    /// <param name="headroom">The remaining time, as a multiple of what the trials' folds and the final training take.</param>
    private static string? FinalFolds(
        SearchState state,
        SearchDocument document,
        NamedSpace space,
        double headroom
    )
    {
        var ofTrials = SearchSubject.ConfigOf(space.Space).CrossValidation!;
        var folds = ofTrials with { MaxRows = state.SampleRows };
        if (state.Folds > 1 && headroom < 1)
            folds = folds with { Tried = 1 };

        // Scores vary between periods, and the latest one chose the model. Earlier periods make the estimate steadier.
        if (
            state is { Folds: 1, IsValidatedByTime: true }
            && document.Training is null
            && headroom >= 2
        )
            folds = folds with { Tried = Math.Min(FinalPeriods, folds.Folds) };
        return folds == ofTrials ? null : SearchFolds.Write(folds);
    }

    private static string RunOf(string search) => $"{search}-best";
}
