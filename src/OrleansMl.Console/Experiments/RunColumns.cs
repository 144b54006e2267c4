using OrleansMl.Contracts.Experiments;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Mirroring;
using OrleansMl.Core.Tracking.Search;
using OrleansMl.Gateway.Experiments;

namespace OrleansMl.Console.Experiments;

/// <summary>Finds the columns that some runs have, and chooses those that say the most.</summary>
internal static class RunColumns
{
    private const int DefaultsPerKind = 3;

    // A training configuration's own names differ between runs without explaining anything.
    private static readonly string[] Labels = ["name", "model"];

    public static IEnumerable<RunColumn> Available(ExperimentRunTable table) =>
        [
            .. table.Metrics.Select(RunColumn.Metric),
            .. Keys(table.Runs, run => run.Params).Select(RunColumn.Param),
            .. Keys(table.Runs, run => run.Tags)
                .Where(key => key != TrackingTags.RunName)
                .Select(RunColumn.Tag),
        ];

    /// <summary>Returns what the search sorts or filters by, the main scores, and the parameters that vary the most.</summary>
    public static List<RunColumn> Defaults(RunSelection selection)
    {
        // What the search names comes last, so that a column keeps its place when the list is sorted by it.
        var scores = ByRank(selection.Table.Metrics).Take(DefaultsPerKind).Select(RunColumn.Metric);
        var parameters = Varying(selection.Table.Runs).Take(DefaultsPerKind);
        return
        [
            .. scores
                .Union(parameters.OrderBy(column => column.Key, StringComparer.Ordinal))
                .Union(Named(selection.Search))
                .OrderBy(column => column.Kind, StringComparer.Ordinal),
        ];
    }

    /// <summary>Returns what a search sorts or filters by.</summary>
    public static IEnumerable<RunColumn> Named(RunQuery search) =>
        search
            .OrderBy.Select(key => key.Field)
            .Union(search.Filter.Select(clause => clause.Field))
            .Select(ColumnOf)
            .OfType<RunColumn>();

    /// <summary>Orders metrics with the main held-out scores first, and those that are not scores last.</summary>
    public static IEnumerable<string> ByRank(IEnumerable<string> metrics) =>
        metrics
            .OrderBy(key => RunTables.Rank(key).IsCurve)
            .ThenBy(key => MetricDirection.HigherIsBetter(key) is null)
            .ThenBy(key => key.Contains("train", StringComparison.Ordinal))
            .ThenBy(RunTables.Rank)
            .ThenBy(key => key, StringComparer.Ordinal);

    /// <summary>Returns the parameters that differ, those with the most distinct values first.</summary>
    public static IEnumerable<RunColumn> Varying(IReadOnlyList<ExperimentRun> runs) =>
        runs.SelectMany(run => run.Params)
            .GroupBy(pair => pair.Key, pair => pair.Value)
            .Select(values =>
                (values.Key, Distinct: values.Distinct().Count(), Runs: values.Count())
            )
            .Where(each =>
                (each.Distinct > 1 || each.Runs < runs.Count) && !Labels.Contains(each.Key)
            )
            .OrderByDescending(each => (each.Distinct, each.Runs))
            .ThenBy(each => each.Key, StringComparer.Ordinal)
            .Select(each => RunColumn.Param(each.Key));

    public static IEnumerable<string> Keys<T>(
        IEnumerable<ExperimentRun> runs,
        Func<ExperimentRun, IReadOnlyDictionary<string, T>> values
    ) => runs.SelectMany(run => values(run).Keys).Distinct().Order(StringComparer.Ordinal);

    private static RunColumn? ColumnOf(SearchField field) =>
        field switch
        {
            { Kind: SearchFieldKind.Metric } => RunColumn.Metric(field.Key),
            { Kind: SearchFieldKind.Param } => RunColumn.Param(field.Key),
            {
                Kind: SearchFieldKind.Tag,
                Key: not (MirroredRun.KindTag or TrackingTags.ParentRunId)
            } => RunColumn.Tag(field.Key),
            _ => null,
        };
}
