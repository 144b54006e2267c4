using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons.Rows;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Operations;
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

    /// <summary>Scores on fewer rows are unreliable.</summary>
    public const int FewRows = 30;

    private const string Refitted = "the model was refitted on test rows";

    /// <summary>A caveat about the rows; null if there is none.</summary>
    public string? Note { get; private init; }

    /// <summary>The rows to leave out because the model has learned them; null if it has learned no test rows.</summary>
    public SeenShards? Learned { get; private init; }

    /// <summary>The judged fit, if it is scored in place of a served model that has learned the rows; otherwise null.</summary>
    public JudgedPredictions? Judged { get; private init; }

    /// <summary>The only rows that the judged fit held out, in any split; null if it held out whole splits.</summary>
    public JudgedRows? HeldOut => Judged is { HoldsOutSplits: false } ? new(Judged) : null;

    /// <summary>Whether the training split is a separate set of rows.</summary>
    public bool HasTraining => Split is "test" or "validation";

    /// <summary>Chooses the rows.</summary>
    /// <param name="version">The model.</param>
    /// <param name="dataset">The evaluated dataset.</param>
    /// <param name="split">The requested split; null for the default.</param>
    /// <param name="originals">The versions that the training rows and the evaluated rows were copied from, with their splits; null if that is unknown.</param>
    /// <param name="judged">The version's judged fit; null if it has none, or to choose rows for the served model.</param>
    /// <exception cref="InvalidInputException">The requested split is empty.</exception>
    public static RowSelection Of(
        ModelVersionSnapshot version,
        DatasetManifest dataset,
        string? split,
        (DatasetVersionId Training, DatasetVersionId Evaluated)? originals,
        JudgedPredictions? judged = null
    )
    {
        if (split is not null && CountRows(dataset, split) == 0)
            throw new InvalidInputException(
                $"split: {dataset.Id} has no rows in the split '{split}'. Choose another split, or 'all'."
            );

        if (split is null && OfUnlearned(version, dataset) is { } unlearned)
            return unlearned;
        if (
            judged is { Model.IsEmpty: false }
            && OfJudged(version, dataset, split, originals, judged) is { } unseen
        )
            return unseen;

        var selection = OfSplit(version, dataset, split, originals);
        return
            selection.Split == "test"
            && TrainedRows.IncludeTestRows(version.Lineage.Seen)
            && SeenShards.Of(version.Lineage.Seen, dataset) is { HasTestRows: true } seen
            ? selection.Without(seen, version, dataset)
            : selection;
    }

    /// <summary>
    /// Chooses every row that the served model has not learned, if its judged fit held out too few, as after a small update. Returns null
    /// if these are too few as well.
    /// </summary>
    public static RowSelection? OfUnlearned(
        ModelVersionSnapshot version,
        DatasetManifest dataset
    ) =>
        HasFewJudgedRows(version)
        && SeenShards.Of(version.Lineage.Seen, dataset) is { } seen
        && EstimateUnlearned(seen, dataset, All) >= FewRows
            ? new(All, IsHeldOut: true, Refitted)
            {
                Learned = seen,
                Note =
                    $"The training held out only {Plurals.Count(version.Judged!.Rows, "row")}, so the report scores the rows that the model has not learned.",
            }
            : null;

    /// <summary>Returns whether a table model's judged fit held out too few rows for a report.</summary>
    public static bool HasFewJudgedRows(ModelVersionSnapshot version) =>
        version.Judged is { Rows: < FewRows } && !TaskRegistry.Of(version.Signature).IsNamed;

    /// <summary>Counts the rows of a split that a model has not learned. A manifest has no splits per shard, so they are assumed to be spread evenly.</summary>
    public static long EstimateUnlearned(SeenShards seen, DatasetManifest dataset, string split) =>
        (long)
            DatasetSplits
                .Names.Index()
                .Where(each => split == All || each.Item == split)
                .Sum(each =>
                    (double)CountRows(dataset, each.Item)
                    * dataset
                        .Shards.GetRuns()
                        .Where(run => !seen.Contains(run, (byte)each.Index))
                        .Sum(run => run.Rows)
                    / Math.Max(1, dataset.Rows)
                );

    /// <summary>Returns null if the served model can be scored, or if the judged fit has learned the rows too.</summary>
    private static RowSelection? OfJudged(
        ModelVersionSnapshot version,
        DatasetManifest dataset,
        string? split,
        (DatasetVersionId Training, DatasetVersionId Evaluated)? originals,
        JudgedPredictions judged
    )
    {
        const string Fit =
            "The report describes the model's fit before it learned the held-out rows.";
        if (!judged.HoldsOutSplits)
            return
                split is null or "test"
                && JudgedRows.AreValid(version, dataset, dataset)
                && dataset.Id == version.Lineage.Dataset
                ? new("test", IsHeldOut: true, Refitted) { Judged = judged, Note = Fit }
                : null;

        var lineage = version.Lineage with
        {
            Seen = version.Lineage.Seen is { } seen
                ? seen with
                {
                    HoldsOutValidation = true,
                }
                : null,
        };
        var selection = OfSplit(version with { Lineage = lineage }, dataset, split, originals);
        return
            selection.Split is "test" or "validation"
            && (selection.IsHeldOut is true || IsRelated(version, dataset, originals))
            ? selection with
            {
                Judged = judged,
                Note = $"{Fit} {selection.Note}".TrimEnd(),
            }
            : null;
    }

    /// <summary>Returns whether a dataset is another version of the training dataset, or a copy of one.</summary>
    private static bool IsRelated(
        ModelVersionSnapshot version,
        DatasetManifest dataset,
        (DatasetVersionId Training, DatasetVersionId Evaluated)? originals
    ) =>
        dataset.Id.Name == (version.Lineage.Data?.Source ?? version.Lineage.Dataset)?.Name
        || (originals is { } related && related.Training.Name == related.Evaluated.Name);

    private RowSelection Without(
        SeenShards seen,
        ModelVersionSnapshot version,
        DatasetManifest dataset
    )
    {
        // Only the reports of tables can leave out some of a split's rows.
        if (
            TaskRegistry.Of(version.Signature).IsNamed
            || dataset.Shards.GetRuns().All(run => seen.Contains(run, DatasetSplits.Test))
        )
            return new(Split, IsHeldOut: false, Refitted)
            {
                Note =
                    $"The model learned its test rows after it was scored on them. For its scores before that, run: oml model compare {version.Id}",
            };

        return new(Split, IsHeldOut: true, Refitted)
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

        var hasTestRows =
            CountRows(dataset, "test") > 0
            && (IsRelated(version, dataset, originals) || dataset.Splits.Kind is SplitKind.Given);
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
        var total = HeldOut?.Count ?? CountRows(dataset, Split);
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
        var config = TrainedVersion.Of(version).Config;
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
