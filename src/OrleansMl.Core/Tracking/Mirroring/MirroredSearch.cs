using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Core.Tracking.Mirroring;

/// <summary>Describes a hyperparameter search as a tracked run with its trials nested under it.</summary>
public static class MirroredSearch
{
    /// <summary>Returns the result or the latest checkpoint of a search; null before its first trial is scored.</summary>
    public static SearchState? StateOf(WorkSnapshot search) =>
        (search.Result ?? search.Checkpoint) is { } json
            ? JsonSerializer.Deserialize<SearchState>(json, ContractsJson.Options)
            : null;

    /// <summary>Returns the copy of the search, followed by those of its trials.</summary>
    /// <param name="search">The search.</param>
    /// <param name="best">The run that trained its result, if there is one yet.</param>
    public static IReadOnlyList<MirroredRun> Of(
        WorkSnapshot search,
        SearchState? state,
        TrainingRunSnapshot? best
    )
    {
        var parameters = new Dictionary<string, string>();
        DocumentParams.Add(parameters, search.Spec.Document);

        var parent = new MirroredRun
        {
            Id = MirroredRunIds.OfSearch(search),
            Name = search.Id,
            User = search.Spec.SubmittedBy,
            Status = MirroredRun.StatusOf(search.Phase),
            StartedAt = search.SubmittedAt,
            EndedAt = search.EndedAt,
            Params = parameters,
            Tags = new Dictionary<string, string?>
            {
                [MirroredRun.KindTag] = "search",
                [MirroredRun.IdTag] = search.Id,
                ["oml.version"] = state?.Version?.ToString(),
                ["oml.error"] = search.Error,
                ["oml.warnings"] = MirroredTraining.Describe(state?.Warnings),
                ["oml.reusedFrom"] = search.ReusedFromId,
            },
            Scores = best is null ? [] : MirroredTraining.ScoresOf(best),
            Datasets = state is null ? [] : [MirroredTraining.InputOf(state.Dataset)],
        };

        // A reused result lists the trials of the earlier search, which has their copies.
        if (state is null || search.ReusedFromId is not null)
            return [parent];

        return [parent, .. state.Trials.Select(trial => OfTrial(search, state, trial))];
    }

    private static MirroredRun OfTrial(WorkSnapshot search, SearchState state, SearchTrial trial)
    {
        var parameters = new Dictionary<string, string>
        {
            ["dataset"] = state.Dataset.ToString(),
            ["search_space"] = trial.Space,
        };
        foreach (var (path, value) in trial.Values)
            DocumentParams.Add(parameters, value, path);

        // A search records how long a trial took, but not when it began. The offset keeps the trials in order.
        var startedAt = search.SubmittedAt.AddMilliseconds(trial.Number);
        var endedAt = startedAt.AddSeconds(trial.Seconds);
        var status = StatusOf(search, state, trial);

        // A mean over some of the folds is not comparable with one over all, so it must not share its name.
        var split = trial.IsDone ? "cross_validation" : "partial";
        return new MirroredRun
        {
            Id = MirroredRunIds.OfTrial(search, trial.Number),
            Name = $"{search.Id}-trial-{trial.Number}",
            User = search.Spec.SubmittedBy,
            Status = status,
            StartedAt = startedAt,
            EndedAt = status is TrackedRunStatus.Running ? null : endedAt,
            Params = parameters,
            Tags = new Dictionary<string, string?>
            {
                [MirroredRun.KindTag] = "trial",
                [MirroredRun.IdTag] = search.Id,
                [TrackingTags.ParentRunId] = MirroredRunIds.OfSearch(search),
                ["oml.error"] = trial.Error,
                ["oml.pruned"] = trial.IsPruned ? "true" : null,
                ["oml.chosen"] = state.Chosen.ContainsKey(trial.Number) ? "true" : null,
            },
            Scores = [.. MirroredTraining.MetricsOf(split, trial.Metrics, endedAt, step: 0)],
            Datasets = [MirroredTraining.InputOf(state.Dataset)],
        };
    }

    private static TrackedRunStatus StatusOf(
        WorkSnapshot search,
        SearchState state,
        SearchTrial trial
    )
    {
        if (trial.Error is not null)
            return TrackedRunStatus.Failed;
        if (trial.IsDone)
            return TrackedRunStatus.Finished;

        var isStopped =
            trial.IsEnded || search.EndedAt is not null || state.Configuration.Length > 0;
        return isStopped ? TrackedRunStatus.Killed : TrackedRunStatus.Running;
    }
}
