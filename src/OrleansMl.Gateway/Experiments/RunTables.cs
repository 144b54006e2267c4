using OrleansMl.Contracts.Experiments;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Mirroring;
using OrleansMl.Core.Tracking.Search;

namespace OrleansMl.Gateway.Experiments;

/// <summary>Puts runs side by side, with the most telling columns first.</summary>
internal static class RunTables
{
    private static readonly string[] HeldOutPrefixes = ["test_", "cross_validation_", "val"];
    private static readonly string[] MainMetrics = ["accuracy", "roc_auc", "rmse", "r2"];

    public static ExperimentRunTable Of(
        SearchPage<TrackedRun> page,
        IReadOnlyDictionary<long, string> experiments,
        RunQuery query
    )
    {
        List<ExperimentRun> runs =
        [
            .. page.Items.Select(run => Describe(run, experiments[run.Info.ExperimentId])),
        ];
        List<SearchField> named =
        [
            .. query.OrderBy.Select(key => key.Field),
            .. query.Filter.Select(clause => clause.Field),
        ];

        var differing = runs.SelectMany(run => run.Params)
            .GroupBy(pair => pair.Key, pair => pair.Value)
            .Where(values => values.Count() < runs.Count || values.Distinct().Skip(1).Any())
            .OrderBy(values => Position(named, SearchFieldKind.Param, values.Key))
            .ThenByDescending(values => values.Distinct().Skip(1).Any())
            .ThenByDescending(values => values.Count())
            .ThenBy(values => values.Key, StringComparer.Ordinal);

        var metrics = runs.SelectMany(run => run.Metrics.Keys)
            .Distinct()
            .OrderBy(name => Position(named, SearchFieldKind.Metric, name))
            .ThenBy(Rank)
            .ThenBy(name => name, StringComparer.Ordinal);

        return new ExperimentRunTable
        {
            Runs = runs,
            DifferingParams = [.. differing.Select(values => values.Key)],
            Metrics = [.. metrics],
            Notes = [.. DescribeUnusedOrder(runs, query)],
            Next = page.NextOffset,
        };
    }

    public static ExperimentRun Describe(TrackedRun run, string experiment) =>
        new()
        {
            Id = run.Info.Id,
            Name = run.Info.Name,
            Experiment = experiment,
            Status = run.Info.Status.ToString().ToLowerInvariant(),
            StartedAt = ToTime(run.Info.StartTime),

            // A run that was resumed still has the end time of its earlier part.
            EndedAt = run.Info.Status is TrackedRunStatus.Running or TrackedRunStatus.Scheduled
                ? null
                : ToTime(run.Info.EndTime),
            Params = run.Params.ToDictionary(),
            Metrics = run.Metrics.ToDictionary(metric => metric.Key, metric => metric.Value),
            Tags = run.Tags.ToDictionary(),
        };

    // MLflow's API accepts any integer as a time.
    private static DateTimeOffset? ToTime(long? milliseconds) =>
        milliseconds is { } time and >= 0
        && time <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? DateTimeOffset.FromUnixTimeMilliseconds(time)
            : null;

    private static int Position(List<SearchField> named, SearchFieldKind kind, string key) =>
        named.IndexOf(new SearchField(kind, key)) is >= 0 and var index ? index : named.Count;

    /// <summary>Returns a sort key that puts the main held-out scores first and learning curves last.</summary>
    public static (bool IsCurve, bool IsMinor, int Split) Rank(string metric)
    {
        var split = Array.FindIndex(HeldOutPrefixes, prefix =>
            metric.StartsWith(prefix, StringComparison.Ordinal)
        );
        return (
            metric.StartsWith(MirroredRun.CurvePrefix, StringComparison.Ordinal),
            !MainMetrics.Any(name => metric.EndsWith(name, StringComparison.Ordinal)),
            split < 0 ? HeldOutPrefixes.Length : split
        );
    }

    // Runs without the sort key come last, so a misspelled key would silently put the newest run where the best is expected.
    private static IEnumerable<string> DescribeUnusedOrder(List<ExperimentRun> runs, RunQuery query)
    {
        if (runs.Count == 0)
            yield break;

        foreach (var (kind, key) in query.OrderBy.Select(order => order.Field))
        {
            var isUsed = kind switch
            {
                SearchFieldKind.Metric => runs.Any(run => run.Metrics.ContainsKey(key)),
                SearchFieldKind.Param => runs.Any(run => run.Params.ContainsKey(key)),
                SearchFieldKind.Tag => runs.Any(run => run.Tags.ContainsKey(key)),
                _ => true,
            };
            if (!isUsed)
                yield return $"None of these runs has the {kind.ToString().ToLowerInvariant()} '{key}', so sorting by it has no effect.";
        }
    }
}
