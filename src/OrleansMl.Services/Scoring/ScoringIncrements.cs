using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Scoring;

/// <summary>
/// Finds the rows of a job with <c>rows: new</c>. The output's lineage names the version that was scored last, so scores and position
/// are committed together, and no failed or concurrent job can skip or repeat a row.
/// </summary>
internal static class ScoringIncrements
{
    /// <exception cref="InvalidInputException">The request cannot select new rows.</exception>
    public static void Check(BatchAsk request, bool isUpgrading)
    {
        if (request.Output is null)
            throw new InvalidInputException(
                "rows: 'new' needs an 'output' dataset, which records the rows that have been scored. Add 'output'."
            );
        if (request.Split is not null)
            throw new InvalidInputException(
                $"rows: 'new' scores every new row, but 'split' is '{request.Split}'. Remove one of the two."
            );
        if (isUpgrading)
            throw new InvalidInputException(
                "rows: silos of the previous release cannot score only new rows. Run 'oml upgrade finish' first."
            );
    }

    public static long CountRows(DatasetManifest rows, int after) =>
        RangesOf(rows, after).Sum(range => range.Rows);

    /// <summary>Returns the rows that were added after a version, or with 0 all rows.</summary>
    public static IReadOnlyList<ShardRange> RangesOf(DatasetManifest rows, int after) =>
        after == 0 ? rows.Shards.GetRanges() : rows.AddedAfter(after);

    /// <param name="schema">The columns of the job's result.</param>
    /// <param name="scores">The output's latest version, if any.</param>
    public static ScoringIncrement Find(
        string model,
        DatasetManifest rows,
        IReadOnlyList<DatasetColumn> schema,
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
        if (!scores.Schema.Select(Describe).SequenceEqual(schema.Select(Describe)))
            return All($"{scores.Id} has other columns");

        var added = CountRows(rows, scored.Input.Version);
        if (added == rows.Rows)
            return All($"none is left from {scored.Input}");

        var note =
            added == 0
                ? $"No rows were added after {scored.Input}, so {scores.Id} is current."
                : $"Scored the {Plurals.Count(added, "row")} added after {scored.Input}.";
        var removed = scores.Rows - (rows.Rows - added);
        return new()
        {
            After = scored.Input.Version,
            AppendTo = scores.Id.Version,
            Note =
                removed > 0 && rows.Id.Version >= scored.Input.Version
                    ? $"{note} The output keeps the scores of at least {Plurals.Count(removed, "row")} that {rows.Id} no longer has; a job without 'rows: new' drops them."
                    : note,
        };

        ScoringIncrement All(string reason) =>
            new() { Note = $"All rows of {rows.Id} are new, because {reason}." };
    }

    private static (string, ColumnKind, string) Describe(DatasetColumn column) =>
        (column.Name, column.Kind, string.Join(',', column.Shape));
}
