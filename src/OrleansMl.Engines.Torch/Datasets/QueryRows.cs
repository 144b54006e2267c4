using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Arranges a ranking's rows by query.</summary>
internal static class QueryRows
{
    /// <summary>The limit of LightGBM.</summary>
    private const int MaxRows = 10_000;

    /// <summary>Returns the rows with each query's together, as LightGBM needs them. Queries and their rows keep their order.</summary>
    public static SplitTable Gather(SplitTable rows)
    {
        int[] order =
        [
            .. Enumerable
                .Range(0, rows.Rows)
                .GroupBy(row => rows.Groups![row][0])
                .SelectMany(query => query),
        ];
        return order.SequenceEqual(Enumerable.Range(0, rows.Rows)) ? rows : rows.Take(order);
    }

    /// <summary>Counts the rows of each query, in the order of gathered rows.</summary>
    public static int[] SizesOf(SplitTable rows) =>
        [.. QueriesOf(rows).GroupBy(query => query).Select(query => query.Count())];

    /// <summary>Rejects a training query that is too large for LightGBM.</summary>
    /// <param name="nameOf">Returns the value of a column that has a group's code.</param>
    /// <exception cref="InvalidInputException">A query has too many rows.</exception>
    public static void RequireSizes(
        TrainingPlan plan,
        TrainingTables tables,
        Func<string, double, string?> nameOf
    )
    {
        if (plan.Model.Heads is not [{ Task: IRelevanceGrades ranking }])
            return;

        var large = QueriesOf(tables.Train)
            .Concat(plan.CrossValidation is null ? [] : QueriesOf(tables.Validation))
            .CountBy(query => query)
            .Where(query => query.Value > MaxRows)
            .ToList();
        if (large.Count == 0)
            return;

        var (code, rows) = large.MaxBy(query => query.Value);
        var others =
            large.Count > 1 ? $", and is the largest of {large.Count:N0} such queries" : "";
        throw new InvalidInputException(
            $"A query can have at most {MaxRows:N0} training rows, but '{nameOf(ranking.Query, code)}' in the column '{ranking.Query}' has {rows:N0}{others}. Keep its best candidates, or divide it into several queries."
        );
    }

    /// <summary>Returns notes on the queries that distort a ranking's scores.</summary>
    public static IEnumerable<string> Notes(TrainingPlan plan, TrainingTables tables)
    {
        if (plan.Model.Heads is not [{ Task: IRelevanceGrades ranking }])
            yield break;

        var trained = QueriesOf(tables.Train).ToHashSet();
        foreach (var table in new[] { tables.Validation, tables.Test })
        {
            if (QueriesOf(table).Distinct().Count(trained.Contains) is > 0 and var shared)
                yield return $"Warning: {Plurals.Count(shared, "value")} of '{ranking.Query}' occur in both the training and the {table.Split} rows. If they are the same queries, the {table.Split} scores are too optimistic; import the dataset with --group {ranking.Query}.";
        }

        var scored = tables.Judge ?? tables.Train;
        var queries = Enumerable
            .Range(0, scored.Rows)
            .GroupBy(row => scored.Groups![row][0], row => scored.Targets[0].Read(row))
            .ToList();
        if (queries.Count(grades => grades.Min() == grades.Max()) is > 0 and var trivial)
            yield return $"In {trivial:N0} of the {queries.Count:N0} {scored.Split} queries, all rows have the same relevance. Their NDCG is 1 for any model, and for the baseline.";
    }

    private static IEnumerable<double> QueriesOf(SplitTable rows) =>
        Enumerable.Range(0, rows.Rows).Select(row => rows.Groups![row][0]);
}
