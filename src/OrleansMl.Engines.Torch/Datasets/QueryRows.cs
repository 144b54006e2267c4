using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Tasks.Rankings;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Arranges a ranking's rows by query.</summary>
internal static class QueryRows
{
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

    /// <summary>Rejects fractional grades, which a dataset's statistics do not reveal.</summary>
    /// <exception cref="InvalidInputException">A grade is not an integer.</exception>
    public static void RequireGrades(TrainingPlan plan, TrainingTables tables)
    {
        if (plan.Model.Heads is not [{ Task: RankingPlan } head])
            return;

        var fractions = tables
            .Filled.SelectMany(table =>
                Enumerable.Range(0, table.Rows).Select(table.Targets[0].Read)
            )
            .Where(grade => !float.IsInteger(grade))
            .ToList();
        if (fractions.Count > 0)
            throw new InvalidInputException(
                $"Expected relevance grades, which are integers, but the column '{head.Column}' has fractions such as {fractions[0]} in {Plurals.Count(fractions.Count, "row")}. Number its levels 0, 1, 2 and so on, and import the dataset again."
            );
    }

    /// <summary>Returns notes on the queries that distort a ranking's scores.</summary>
    public static IEnumerable<string> Notes(TrainingPlan plan, TrainingTables tables)
    {
        if (plan.Model.Heads is not [{ Task: RankingPlan ranking }])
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
