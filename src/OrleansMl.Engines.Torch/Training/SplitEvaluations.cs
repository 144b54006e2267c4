using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Metrics.Intervals;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>Turns the metrics of a table into its evaluation.</summary>
internal static class SplitEvaluations
{
    /// <summary>Reports the metrics of all rows of a table, with confidence intervals unless the model was trained on them.</summary>
    public static Evaluation ToEvaluation(this ModelMetrics metrics, SplitTable table)
    {
        var evaluation = metrics.ToEvaluation(table.Split);
        return table.Split == "train"
            ? evaluation
            : metrics.WithIntervals(
                evaluation,
                DependenceOf(table, [.. Enumerable.Range(0, table.Rows)])
            );
    }

    /// <summary>Returns the groups and times of some rows of a table.</summary>
    public static RowDependence DependenceOf(SplitTable table, int[] rows) =>
        new() { Groups = Read(table.Groups, rows), Times = Read(table.Times, rows) };

    /// <summary>Records the group and time columns, so that later evaluations of the version find them.</summary>
    public static List<Evaluation> WithKeys(
        this IEnumerable<Evaluation> evaluations,
        KeyColumns keys
    ) => [.. evaluations.Select(e => e with { GroupColumn = keys.Group, TimeColumn = keys.Time })];

    private static double[]? Read(RowStore<double>? keys, int[] rows) =>
        keys is null ? null : Array.ConvertAll(rows, row => keys[row][0]);
}
