using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.WarmStart;

/// <summary>Describes what a warm start reuses from its start version.</summary>
internal static class StartNotes
{
    private const int MaxListed = 5;

    /// <summary>Returns the notes, one sentence each.</summary>
    public static IReadOnlyList<string> Of(TrainingPlan plan, ModelStart start)
    {
        if (plan.Continuation is not { } continuation)
            return [];
        if (start.Graph is not null)
            return continuation.Notes;

        var taken = continuation.Weights;
        var changed = FeatureMatching.FindTypeChanges(plan.Model, start, taken);
        List<string> added =
        [
            .. plan
                .Model.Inputs.Where(input => !taken.Inputs.Contains(input.Name))
                .Where(input => !changed.ContainsKey(input.Column))
                .Select(input => $"the input '{input.Column}'"),
            .. taken.Trunk ? [] : (string[])["the combiner"],
            .. plan
                .Model.Heads.Select(head => head.Name)
                .Except(taken.Heads)
                .Select(name => $"the output '{name}'"),
            .. plan
                .Model.Heads.Where(head => taken.Heads.Contains(head.Name))
                .SelectMany(head => head.Classes.Except(start.Head(head.Name)!.Classes))
                .Select(label => $"the class '{label}'"),
        ];
        List<string> removed =
        [
            .. start
                .Plan.Inputs.Select(input => input.Column)
                .Except(taken.Inputs.Select(name => start.Input(name)!.Column))
                .Except(plan.Model.Inputs.Select(input => input.Column))
                .Select(column => $"the input '{column}'"),
        ];

        if (added.Count + removed.Count + changed.Count == 0)
            return [$"Warm start from {start.Version}: all inputs and outputs match."];
        var additions = added.Count == 0 ? "" : $"; new: {Join(added)}";
        var removals = removed.Count == 0 ? "" : $"; removed: {Join(removed)}";
        var changes =
            changed.Count == 0
                ? ""
                : $"; weights dropped because the type changed: {Join([.. changed.Values])}";
        return [$"Warm start from {start.Version}{additions}{removals}{changes}."];
    }

    /// <summary>Returns a note if the start version was trained on rows that this run validates on.</summary>
    public static IReadOnlyList<string> OfSeenRows(ModelStart start, DatasetManifest dataset) =>
        start.IsCrossValidated && start.Knows(dataset) && dataset.Splits.Validation > 0
            ?
            [
                $"{start.Version} was also trained on the validation rows of {start.Dataset}. The validation scores of this run are optimistic; compare test scores instead.",
            ]
            : [];

    /// <summary>Returns a note if the folds start from a version whose training rows may overlap with theirs.</summary>
    public static IReadOnlyList<string> OfFolds(TrainingConfig config, ModelStart start) =>
        config.CrossValidation is not null && start.Dataset is { } other
            ?
            [
                $"Every fold starts from {start.Version}, which was trained on {other}. If it, or a version that it started from, has seen rows of this dataset, the cross-validation scores are optimistic.",
            ]
            : [];

    /// <summary>Returns a note if the run fine-tunes an output on a dataset that lacks the start version's test rows.</summary>
    public static IReadOnlyList<string> OfOtherDataset(
        TrainingPlan plan,
        ModelStart start,
        DatasetManifest dataset
    )
    {
        if (
            start.Dataset is null
            || start.Knows(dataset)
            || plan.Continuation is not { Weights.Heads.Count: > 0 }
        )
            return [];

        return
        [
            $"This run does not measure forgetting, because {start.Version} was trained on a different dataset, {start.Dataset}. To check, run 'oml model evaluate' on that dataset for both versions.",
        ];
    }

    private static string Join(List<string> names) =>
        names.Count <= MaxListed
            ? string.Join(", ", names)
            : $"{string.Join(", ", names.Take(MaxListed))} and {names.Count - MaxListed} more";
}
