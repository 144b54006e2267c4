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
        var (table, _, search) = selection;
        var named = search
            .OrderBy.Select(key => key.Field)
            .Concat(search.Filter.Select(clause => clause.Field))
            .Select(ColumnOf)
            .OfType<RunColumn>();

        // Runs of different experiments have different metrics, and each should show a score.
        var metrics = ByRank(table.Metrics).ToList();
        var mainScores = table
            .Runs.Select(run => metrics.Find(run.Metrics.ContainsKey))
            .OfType<string>()
            .CountBy(key => key)
            .OrderByDescending(pair => pair.Value)
            .Select(pair => pair.Key);
        var scores = mainScores.Concat(metrics).Distinct().Take(DefaultsPerKind);

        // Ordering by name keeps a column in its place when the list is sorted by it.
        return
        [
            .. named
                .Concat(scores.Select(RunColumn.Metric))
                .Concat(Varying(table).Take(DefaultsPerKind))
                .Distinct()
                .OrderBy(column => column.Id, StringComparer.Ordinal),
        ];
    }

    /// <summary>Orders metrics with the main held-out scores first.</summary>
    public static IEnumerable<string> ByRank(IEnumerable<string> metrics) =>
        metrics.OrderBy(RunTables.Rank).ThenBy(key => key, StringComparer.Ordinal);

    /// <summary>Returns the parameters that differ, those with the most distinct values first.</summary>
    public static IEnumerable<RunColumn> Varying(ExperimentRunTable table) =>
        table
            .DifferingParams.Except(Labels)
            .OrderByDescending(key =>
                table
                    .Runs.Select(run => run.Params.GetValueOrDefault(key))
                    .OfType<string>()
                    .Distinct()
                    .Count()
            )
            .Select(RunColumn.Param);

    public static IEnumerable<string> Keys<T>(
        IEnumerable<ExperimentRun> runs,
        Func<ExperimentRun, IReadOnlyDictionary<string, T>> values
    ) => runs.SelectMany(run => values(run).Keys).Distinct().Order(StringComparer.Ordinal);

    private static RunColumn? ColumnOf(SearchField field) =>
        field switch
        {
            { Kind: FieldKind.Metric } => RunColumn.Metric(field.Key),
            { Kind: FieldKind.Param } => RunColumn.Param(field.Key),
            { Kind: FieldKind.Tag, Key: not (MirroredRun.KindTag or TrackingTags.ParentRunId) } =>
                RunColumn.Tag(field.Key),
            _ => null,
        };
}
