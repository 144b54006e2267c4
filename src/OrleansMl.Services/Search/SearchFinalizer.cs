using OrleansMl.Contracts;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Search;
using OrleansMl.Services.Training;
using OrleansMl.Services.Work;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Services.Search;

/// <summary>Makes the model of what a search has found.</summary>
public sealed class SearchFinalizer(
    IGrainFactory grains,
    RunSubmission submission,
    ILocalArtifacts artifacts,
    IClusterUpgrade upgrade,
    TimeProvider time
)
{
    /// <summary>Trials that may become part of the model.</summary>
    private const int Candidates = 12;

    /// <summary>How many folds by time score the final model if the trials used only one.</summary>
    private const int FinalPeriods = 3;

    private const string Answers = "answers.";

    /// <summary>What it takes to train models as long as they took before, and once more on all rows.</summary>
    internal static double SecondsOf(IEnumerable<SearchTrial> trials) =>
        trials.Sum(trial => trial.Seconds * (1 + (1.0 / Math.Max(1, trial.Folds))));

    /// <summary>Chooses the trials that become the model, and writes its configuration.</summary>
    /// <exception cref="InvalidInputException">No trial came to anything.</exception>
    internal async Task<SearchState> ChooseAsync(
        SearchState state,
        SearchDocument ask,
        IReadOnlyList<NamedSpace> spaces,
        SearchPlan plan,
        TimeSpan left,
        CancellationToken cancellationToken
    )
    {
        var ranked = plan.Rank(state.Trials.Where(trial => trial.IsDone)).ToList();
        if (ranked.Count == 0)
            ranked = [.. plan.Rank(state.Trials.Where(trial => trial.Folds > 0))];
        if (ranked.Count == 0)
            throw new InvalidInputException(
                state.Trials.FirstOrDefault(trial => trial.Error is not null) is { } failed
                    ? $"No trial produced a model. The first error was: {failed.Error}"
                    : $"No trial finished within {ask.Budget.TotalSeconds:0} s; give the search a larger budget."
            );
        var most =
            FoundConfiguration.CanJoin(spaces) && ask.Constraints.Count == 0 ? ask.Ensemble : 1;
        // The members of an ensemble share their inputs.
        var alike = ranked.FindAll(trial =>
            SpaceOf(trial).OmitsTime == SpaceOf(ranked[0]).OmitsTime
        );
        var chosen = await JoinAsync(state, alike, most, left, cancellationToken);
        var members = chosen
            .Select(choice => (SpaceOf(choice.Trial), choice.Trial, choice.Weight))
            .ToList();
        var folds = FinalFolds(
            state,
            ask,
            spaces[0],
            left.TotalSeconds / SecondsOf(chosen.Select(choice => choice.Trial))
        );
        return state with
        {
            Chosen = chosen.ToDictionary(choice => choice.Trial.Number, choice => choice.Weight),
            Configuration = FoundConfiguration.Write(members, folds),
        };

        NamedSpace SpaceOf(SearchTrial trial) => spaces.Single(space => space.Name == trial.Space);
    }

    /// <summary>Trains by the chosen configuration; the same run, whoever goes on.</summary>
    internal async Task<SearchState> TrainAsync(
        string search,
        SearchState state,
        CancellationToken cancellationToken
    )
    {
        var id = $"{search}-best";
        var submitted = await GrainRetry.CallAsync(
            () =>
                submission.SubmitAsync(
                    state.Configuration,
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
        var run = await AwaitedWork.WaitForEndAsync(
            grains,
            submitted,
            upgrade,
            time,
            cancellationToken
        );
        if (run is not { Phase: TrainingRunPhase.Succeeded })
            throw new InvalidInputException(
                $"The model that the search found could not be trained: {run?.Error ?? "its run was cancelled"}"
            );
        var judged =
            run.Evaluations.FirstOrDefault(e => e.Split == "cross_validation")
            ?? run.Evaluations[^1];
        return state with
        {
            Run = id,
            Version = run.Version,
            Test = run.Evaluations.FirstOrDefault(e => e.Split == "test"),
            Scores = judged.Metrics,
            Spread = judged.Spread,
            ConfidenceIntervals = judged.ConfidenceIntervals,
            IntervalMethod = judged.IntervalMethod,
            Baseline = judged.Baseline,
            Notes = [.. state.Notes, .. run.Notes],
            Warnings = run.Warnings,
        };
    }

    /// <summary>Returns the final model's cross-validation as YAML; null if it is that of the trials.</summary>
    /// <param name="state">The search.</param>
    /// <param name="ask">Its document.</param>
    /// <param name="space">Any of its spaces.</param>
    /// <param name="headroom">The remaining time, as a multiple of what the trials' folds and the final training take.</param>
    private static string? FinalFolds(
        SearchState state,
        SearchDocument ask,
        NamedSpace space,
        double headroom
    )
    {
        var folds = SearchSubject.ConfigOf(space.Space).CrossValidation!;
        if (state.Folds > 1)
            return headroom < 1 ? SearchFolds.Write(folds with { Tried = 1 }) : null;

        // Scores vary between periods, and the latest one chose the model. Earlier periods make the estimate steadier.
        return state.IsValidatedByTime && ask.Training is null && headroom >= 2
            ? SearchFolds.Write(folds with { Tried = Math.Min(FinalPeriods, folds.Folds) })
            : null;
    }

    /// <summary>The least that training it again takes: on a part of all rows, and on all.</summary>
    private static double LeastSecondsOf(SearchTrial trial) =>
        trial.Seconds * 2 / Math.Max(1, trial.Folds);

    private static bool IsFlags(float[] answers, float[] truths) =>
        answers.Length == truths.Length && truths.All(truth => truth is 0 or 1);

    private async Task<IReadOnlyList<(SearchTrial Trial, int Weight)>> JoinAsync(
        SearchState state,
        List<SearchTrial> ranked,
        int most,
        TimeSpan left,
        CancellationToken cancellationToken
    )
    {
        // Those that could be trained in time, and of each kind the best: models that err alike help little.
        var candidates = ranked
            .Take(Candidates)
            .Concat(ranked.GroupBy(trial => trial.Space).SelectMany(kind => kind.Take(2)))
            .Distinct()
            .Where(trial => trial.HeldOut is not null)
            .ToList();
        if (most == 1 || candidates.Count < 2)
            return [(BestInTime(), 1)];
        var answers = new List<float[]>();
        float[] truths = [];
        foreach (var candidate in candidates)
        {
            using var lease = await artifacts.AcquireAsync(
                candidate.HeldOut!.Value,
                cancellationToken
            );
            var file = SafetensorsFile.Read(lease.Path);
            var outputs = file
                .Tensors.Where(tensor => tensor.Name.StartsWith(Answers, StringComparison.Ordinal))
                .Select(tensor => tensor.Name[Answers.Length..])
                .Select(name =>
                    (
                        Answers: file.Get(Answers + name).AsSingles().ToArray(),
                        Truths: file.Get($"truths.{name}").AsSingles().ToArray()
                    )
                )
                .ToList();
            // Yes and no can be counted together, as those of many tags are; else the first output counts.
            var counted = outputs
                .TakeWhile(output => IsFlags(output.Answers, output.Truths))
                .ToList();
            if (counted.Count == 0)
                counted = [outputs[0]];
            answers.Add([.. counted.SelectMany(output => output.Answers)]);
            truths = [.. counted.SelectMany(output => output.Truths)];
        }
        var choice = new EnsembleChoice(answers, truths, state.HasNumbers);
        for (; most > 1; most--)
        {
            var counts = choice.Choose(most);
            var chosen = candidates
                .Zip(counts)
                .Where(pair => pair.Second > 0)
                .Select(pair => (pair.First, pair.Second))
                .ToList();
            if (chosen.Sum(pair => LeastSecondsOf(pair.First)) <= left.TotalSeconds)
                return chosen;
        }
        return [(BestInTime(), 1)];

        SearchTrial BestInTime() =>
            ranked.Find(trial => LeastSecondsOf(trial) <= left.TotalSeconds)
            ?? ranked.MinBy(LeastSecondsOf)!;
    }
}
