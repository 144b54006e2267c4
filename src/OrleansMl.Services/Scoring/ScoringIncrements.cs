using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Scoring;

namespace OrleansMl.Services.Scoring;

/// <summary>
/// Finds the rows of a job with <c>rows: new</c>. The output's lineage names the version that was scored last, so scores and position
/// are committed together, and no failed or concurrent job can skip or repeat a row.
/// </summary>
internal static class ScoringIncrements
{
    /// <exception cref="InvalidInputException">The request cannot select new rows.</exception>
    public static void Check(BatchScoringRequest request)
    {
        if (request.Output is null)
            throw new InvalidInputException(
                "rows: 'new' needs an 'output' dataset, which records the rows that have been scored. Add 'output'."
            );
        if (request.Output == request.Dataset)
            throw new InvalidInputException(
                $"output: expected another dataset than the scored one, got '{request.Output}'. The scores would replace its rows."
            );
        if (request.Split is not null)
            throw new InvalidInputException(
                $"rows: 'new' scores every new row, but 'split' is '{request.Split}'. Remove one of the two."
            );
    }

    public static long CountRows(DatasetManifest rows, int after) =>
        RangesOf(rows, after).Sum(range => range.Rows);

    /// <summary>Returns the rows that were added after a version, or with 0 all rows.</summary>
    public static IReadOnlyList<ShardRange> RangesOf(DatasetManifest rows, int after) =>
        after == 0 ? rows.Shards.GetRanges() : rows.AddedAfter(after);

    /// <param name="scores">The output's latest version, if any.</param>
    public static ScoringIncrement Find(
        string model,
        DatasetManifest rows,
        ScoringPlan plan,
        DatasetManifest? scores
    )
    {
        if (scores is null)
            return All("the output has no scores yet");
        if (
            scores.Lineage is not { Split: null } scored
            || scored.Input.Name != rows.Id.Name
            || scored.Model.Name != model
        )
            return All(
                $"{scores.Id} does not hold the scores of '{model}' for all of '{rows.Id.Name}'"
            );
        if (!scores.Schema.Select(Describe).SequenceEqual(plan.Schema.Select(Describe)))
            return All($"{scores.Id} has other columns");

        // Appending is right only if the scores stay in the order of their rows, by which an erasure finds them.
        var covered = scores.Rows + scored.UnscoredRows;
        var ranges = RangesOf(rows, scored.Input.Version);
        var added = ranges.Sum(range => range.Rows);
        if (covered != rows.Rows - added || ranges.Any(range => range.Position < covered))
            return All($"rows of {scored.Input} have been removed, changed or restored");

        var note =
            added == 0
                ? $"No rows were added after {scored.Input}, so nothing was scored."
                : $"Scored the {Plurals.Count(added, "row")} added after {scored.Input}.";
        return new()
        {
            After = scored.Input.Version,
            AppendTo = scores.Id.Version,
            Note = plan.Rows.FeatureSources is [_, ..]
                ? $"{note} Earlier rows keep their scores, even if late events have changed their features."
                : note,
        };

        ScoringIncrement All(string reason) =>
            new() { Note = $"Scored all rows of {rows.Id}, because {reason}." };
    }

    private static (string, ColumnKind, string) Describe(DatasetColumn column) =>
        (column.Name, column.Kind, string.Join(',', column.Shape));
}
