using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Shards;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training;

namespace OrleansMl.Core.Comparisons.Rows;

/// <summary>
/// Selects the rows of a comparison. A version is scored on a row only if it has not seen it, or if its judged fit predicted the row before
/// the version learned it.
/// </summary>
internal sealed record ComparedRows
{
    private const string All = "all";
    private const string Test = "test";

    private ComparedRows(DatasetManifest dataset, IReadOnlyList<Side> sides, string split)
    {
        Dataset = dataset;
        Runs = new(dataset.Shards);
        Sides = sides;
        Split = split;
    }

    /// <summary>Whether seen rows are left out, so that there may be none to compare on.</summary>
    public bool IsFiltered { get; private init; }

    /// <summary>The rows to use if there are none of these; null if there are no others.</summary>
    public ComparedRows? Fallback { get; private init; }

    /// <summary>Whether it matters what the versions have seen; see <see cref="ExcludesSeenRows"/>.</summary>
    public bool ExcludesSeen => Sides.Count > 0;

    /// <summary>The positions of the rows that a version has learned in another dataset, under the same key; null if they are unknown.</summary>
    public HashSet<long>? LearnedCases { get; init; }

    private DatasetManifest Dataset { get; }

    private RunIndex Runs { get; }

    private IReadOnlyList<Side> Sides { get; }

    private string Split { get; init; }

    /// <summary>The version whose judged rows are selected, in any split; null to select by <see cref="Split"/>.</summary>
    private Side? Judging { get; init; }

    /// <summary>Chooses the newest rows on which the versions can be compared.</summary>
    /// <param name="sides">The evaluated version, and the baseline if there is one; empty unless <see cref="ExcludesSeenRows"/>.</param>
    /// <exception cref="InvalidInputException">New rows are asked for, but it is unknown which rows are new.</exception>
    public static ComparedRows Choose(
        DatasetManifest dataset,
        IReadOnlyList<Side> sides,
        string split
    ) => sides.Count == 0 ? new(dataset, sides, split) : Choose(new(dataset, sides, split));

    /// <summary>Returns whether it matters what the versions have seen. An evaluation may ask for training scores, but they never decide a promotion.</summary>
    public static bool ExcludesSeenRows(EvaluateDocument document) =>
        document is PromoteDocument || document.Split is Test or EvaluateDocument.NewRows;

    /// <summary>Returns whether judged predictions stand in for a version on the rows of a split.</summary>
    public static bool UsesJudged(string split) => split is Test or All;

    /// <summary>Returns whether a version has learned its test rows, and it is unknown which of these rows they are.</summary>
    public static bool MayRepeatLearnedRows(ModelVersionSnapshot model, DatasetManifest rows) =>
        model.Lineage.Seen is { } seen
        && TrainedRows.IncludeTestRows(seen)
        && SeenShards.Of(seen, rows) is null;

    /// <summary>Returns a version's judged predictions; null if its served model predicts all rows.</summary>
    public JudgedRows? JudgedOf(int side) => Sides.ElementAtOrDefault(side)?.Judged;

    /// <summary>Returns whether a shard that begins at a position is worth reading.</summary>
    public bool MayInclude(DatasetShard shard, long first) =>
        Judging?.Judged!.ContainsAny(first, shard.Rows)
        ?? (Split != EvaluateDocument.NewRows || shard.GetRuns().Any(IsNew));

    /// <summary>Returns the selected rows of a batch that begins at a position, in a shard that <see cref="MayInclude"/> accepts.</summary>
    public int[] Select(DatasetBatch batch, long first)
    {
        var rows = Judging is null
            ? batch.RowsOf(Split is All or EvaluateDocument.NewRows ? null : Split)
            : [.. batch.RowsOf(null).Where(row => Judging.Judged!.Contains(first + row))];
        if (Judging is null && Split == EvaluateDocument.NewRows)
            rows = Array.FindAll(rows, row => IsNew(Runs.At(first + row)));
        if (LearnedCases is { } learned)
            rows = Array.FindAll(rows, row => !learned.Contains(first + row));
        return IsFiltered ? Array.FindAll(rows, IsUnseen) : rows;

        bool IsUnseen(int row) =>
            Sides.All(side =>
                side.Seen?.Contains(Runs.At(first + row), batch.Splits[row]) != true
                || side.Judged?.Contains(first + row) == true
            );
    }

    /// <summary>Says which rows and which fits the scores describe; null if they are simply the served models' on the split.</summary>
    /// <param name="judged">The versions for which judged predictions were used.</param>
    public string? Describe(IEnumerable<ModelVersionId> judged)
    {
        var cases = LearnedCases is { Count: > 0 and var count }
            ? $" Left out {Plurals.Count(count, "row")} whose key continuous training has learned."
            : "";
        if (!IsFiltered)
            return cases.Length == 0 ? null : cases.TrimStart();

        var names = string.Join(" and ", Sides.Select(side => side.Model));
        var rows =
            Judging is not null ? $"rows of {Dataset.Id} that {Judging.Model} held out"
            : Split == EvaluateDocument.NewRows
                ? $"the rows of {Dataset.Id} that were added after the training of {names}"
            : $"{(Split == All ? "" : $"{Split} ")}rows of {Dataset.Id} that the training of {names} held out";
        var fits = judged.Select(model =>
            $" The scores of {model} describe its fit before it learned the held-out rows."
        );
        return $"Scored on {rows}.{cases}{string.Concat(fits)}";
    }

    /// <summary>Explains why nothing was compared.</summary>
    public string ExplainAbsence() =>
        $"Nothing was scored: {Dataset.Id} has no labeled rows that are new to {string.Join(" and ", Sides.Select(side => side.Model))}. Set 'dataset' to a version with newer rows, or to a separate hold-out dataset.";

    private static ComparedRows Choose(ComparedRows plain)
    {
        var sides = plain.Sides;
        var unseen = plain with { IsFiltered = true };
        var added = unseen with { Split = EvaluateDocument.NewRows };
        if (plain.Split == EvaluateDocument.NewRows)
            return sides[0].Seen is not null
                ? added
                : throw new InvalidInputException(
                    $"split: '{EvaluateDocument.NewRows}' needs a dataset to which rows were appended since {sides[0].Model} was trained on it, but {plain.Dataset.Id} is not one. Choose another split."
                );

        if (plain.Split is not (Test or All) || !sides.Any(side => side.Seen?.HasTestRows == true))
            return plain.Split == Test || sides.All(side => side.Seen is null) ? plain : unseen;

        // Old test rows judge by the past, which rejects versions that follow a drift. So they come last.
        if (plain.Dataset.Shards.GetRuns().Any(plain.IsNew))
            return added with { Fallback = unseen };

        var isOlder =
            sides[0].Seen is not { } seen || plain.Dataset.Shards.GetRuns().Any(seen.IsLater);
        return
            sides.Take(isOlder ? sides.Count : 1).FirstOrDefault(side => side.Judged is not null)
                is { } judging
            ? unseen with
            {
                Judging = judging,
                Fallback = unseen,
            }
            : unseen;
    }

    private bool IsNew(RowRun run) => Sides.All(side => side.Seen?.IsLater(run) != false);

    /// <summary>What one version knows of the rows.</summary>
    /// <param name="Seen">Null if the version's rows are unknown, in which case all rows count as unseen.</param>
    internal sealed record Side(ModelVersionId Model, SeenShards? Seen, JudgedRows? Judged)
    {
        /// <param name="seen">The rows that the version has seen; null if they are unknown.</param>
        public static Side Of(
            ModelVersionSnapshot version,
            SeenRows? seen,
            JudgedRows? judged,
            DatasetManifest dataset
        ) => new(version.Id, SeenShards.Of(seen, dataset), judged);
    }
}
