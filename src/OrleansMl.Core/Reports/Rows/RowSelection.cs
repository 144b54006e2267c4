using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Reports.Rows;

/// <summary>The split that a report evaluates, and how it relates to the model's training.</summary>
/// <param name="Split">A split's name, or <see cref="All"/>.</param>
/// <param name="IsHeldOut">Whether the model was not trained on it; null if that is unknown.</param>
/// <param name="MembershipObstacle">See <see cref="ReportContext.MembershipObstacle"/>.</param>
internal sealed record RowSelection(string Split, bool? IsHeldOut, string? MembershipObstacle)
{
    /// <summary>Every row.</summary>
    public const string All = "all";

    /// <summary>A caveat about the rows; null if there is none.</summary>
    public string? Note { get; private init; }

    /// <summary>The rows to leave out because the model has learned them; null if it has learned no test rows.</summary>
    public SeenShards? Learned { get; private init; }

    /// <summary>Whether the training split is a separate set of rows.</summary>
    public bool HasTraining => Split is "test" or "validation";

    /// <summary>Chooses the rows.</summary>
    /// <param name="version">The model.</param>
    /// <param name="dataset">The evaluated dataset.</param>
    /// <param name="split">The requested split; null for the default.</param>
    /// <param name="originals">The versions that the training rows and the evaluated rows were copied from, with their splits; null if that is unknown.</param>
    /// <exception cref="InvalidInputException">The requested split is empty.</exception>
    public static RowSelection Of(
        ModelVersionSnapshot version,
        DatasetManifest dataset,
        string? split,
        (DatasetVersionId Training, DatasetVersionId Evaluated)? originals
    )
    {
        if (split is not null && CountRows(dataset, split) == 0)
            throw new InvalidInputException(
                $"split: {dataset.Id} has no rows in the split '{split}'. Choose another split, or 'all'."
            );

        var selection = OfSplit(version, dataset, split, originals);
        return
            selection.Split == "test"
            && TrainedRows.IncludeTestRows(version.Lineage.Seen)
            && SeenShards.Of(version.Lineage.Seen, dataset) is { HasTestRows: true } seen
            ? selection.Without(seen, version, dataset)
            : selection;
    }

    private RowSelection Without(
        SeenShards seen,
        ModelVersionSnapshot version,
        DatasetManifest dataset
    )
    {
        const string Obstacle = "the model was refitted on test rows";

        // Only the reports of tables can leave out some of a split's rows.
        if (
            TaskRegistry.Of(version.Signature).IsNamed
            || dataset.Shards.GetRuns().All(run => seen.Contains(run, DatasetSplits.Test))
        )
            return new(Split, IsHeldOut: false, Obstacle)
            {
                Note =
                    $"The model learned its test rows after it was scored on them. For its scores before that, run: oml model compare {version.Id}",
            };

        return new(Split, IsHeldOut: true, Obstacle)
        {
            Learned = seen,
            Note =
                $"Test rows that the model has learned were left out. Those that predate an update show how well it fits the past, which is worse after a shift. For its scores on its newest rows, run: oml model compare {version.Id}",
        };
    }

    private static RowSelection OfSplit(
        ModelVersionSnapshot version,
        DatasetManifest dataset,
        string? split,
        (DatasetVersionId Training, DatasetVersionId Evaluated)? originals
    )
    {
        var lineage = version.Lineage;
        if (lineage.Config is null)
            return OfImport(version, dataset, split);
        if (dataset.Id == lineage.Dataset || dataset.Id == lineage.Data?.Source)
            return OfTrainingDataset(version, dataset, split);

        var trained = lineage.Data?.Source ?? lineage.Dataset;
        var obstacle = $"the report evaluates {dataset.Id}, not the model's training dataset";
        if (originals is { } same && same.Training == same.Evaluated)
        {
            var selection = OfTrainingDataset(version, dataset, split);
            return selection with
            {
                MembershipObstacle = obstacle,
                Note =
                    $"The model was trained on {trained}, which shares its rows and splits with {dataset.Id}. {selection.Note}".TrimEnd(),
            };
        }

        var isLaterVersion =
            dataset.Id.Name == trained?.Name
            || (originals is { } related && related.Training.Name == related.Evaluated.Name);
        var hasTestRows =
            CountRows(dataset, "test") > 0
            && (isLaterVersion || dataset.Splits.Kind is SplitKind.Given);
        return new(split ?? (hasTestRows ? "test" : All), IsHeldOut: null, obstacle);
    }

    /// <summary>Counts the rows of a split.</summary>
    public static long CountRows(DatasetManifest dataset, string split) =>
        dataset
            .Statistics.Where(each => split == All || each.Split == split)
            .Sum(each => each.Rows);

    /// <summary>Describes the evaluated rows in one sentence.</summary>
    public string Describe(DatasetManifest dataset, int rows)
    {
        var total = CountRows(dataset, Split);
        var count = rows < total ? $"{rows:N0} of the {total:N0}" : $"{rows:N0}";
        var kind = Split switch
        {
            All => "rows",
            "train" => "training rows",
            "cross_validation" => "backtest rows",
            _ => $"{Split} rows",
        };
        return IsHeldOut switch
        {
            true => $"Evaluated on {count} held-out {kind} of {dataset.Id}.",
            false => $"Evaluated on {count} {kind} of {dataset.Id}, which are not held out.",
            null =>
                $"Evaluated on {count} {kind} of {dataset.Id}. It is unknown whether the model was trained on any of them.",
        };
    }

    // The random split of an upload says nothing about what a model was trained on elsewhere.
    private static RowSelection OfImport(
        ModelVersionSnapshot version,
        DatasetManifest dataset,
        string? split
    )
    {
        var hasOwnSplits = dataset.Splits.Kind is SplitKind.Given;
        split ??= hasOwnSplits && CountRows(dataset, "test") > 0 ? "test" : All;
        if (hasOwnSplits && split is not (All or "train") && CountRows(dataset, "train") > 0)
            return new(split, IsHeldOut: null, MembershipObstacle: null)
            {
                Note =
                    $"This report assumes that the model was trained on the training split of {dataset.Id}.",
            };

        return dataset.Id == version.Lineage.Dataset || (hasOwnSplits && split == "train")
            ? new(split, IsHeldOut: false, "no held-out rows were evaluated")
            : new(
                split,
                IsHeldOut: null,
                "the model's training rows are unknown. When you import the model, pass its training dataset as --dataset. That dataset must have the same columns as the evaluated rows"
            );
    }

    private static RowSelection OfTrainingDataset(
        ModelVersionSnapshot version,
        DatasetManifest dataset,
        string? split
    )
    {
        // After a cross-validation, Newton's method or a refit, the final model is trained on the validation rows too.
        var config = ReportTarget.ConfigOf(version);
        string[] heldOut =
            config?.CrossValidation is null && version.Lineage.Seen?.HoldsOutValidation != false
                ? ["test", "validation"]
                : ["test"];
        split ??= Array.Find(heldOut, each => CountRows(dataset, each) > 0) ?? "train";
        if (!heldOut.Contains(split))
            return new(split, IsHeldOut: false, "no held-out rows were evaluated");

        var isTrainedElsewhere = version.Lineage.Run is null || config?.Online is not null;
        return new(
            split,
            IsHeldOut: true,
            isTrainedElsewhere
                ? "the model was trained on devices or on events, whose rows are not in the dataset"
                : null
        )
        {
            Note =
                split == "validation"
                    ? "Validation rows are used for early stopping and threshold tuning, so validation scores may be slightly optimistic."
                    : null,
        };
    }
}
