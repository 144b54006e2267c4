using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Metrics.Intervals;

namespace OrleansMl.Cli.Training;

/// <summary>Prints evaluations as a table with one row per metric and one column per split.</summary>
internal static class EvaluationText
{
    private const int MaxMetrics = 40;

    public static void Show(CliSession session, IReadOnlyList<Evaluation> evaluations)
    {
        if (evaluations.Count == 0)
            return;

        var metrics = TextFormat
            .OrderMetrics(evaluations.SelectMany(e => e.Metrics.Keys).Distinct())
            .ToList();
        List<(string Heading, long Rows, Func<string, string> Cell)> columns =
        [
            .. evaluations.Select(e =>
                (
                    e.Split,
                    e.Examples,
                    (Func<string, string>)(
                        metric => Score(e.Metrics, e.ConfidenceIntervals, metric)
                    )
                )
            ),
        ];
        if (evaluations.LastOrDefault(e => e.Baseline.Count > 0) is { } last)
            columns.Add(
                ($"baseline ({last.Split})", last.Examples, metric =>
                    Score(last.Baseline, null, metric)
                )
            );

        session.Table(
            ["metric", .. columns.Select(column => column.Heading)],
            metrics
                .Take(MaxMetrics)
                .Select(
                    IReadOnlyList<string> (metric) =>
                        [metric, .. columns.Select(column => column.Cell(metric))]
                )
                .Prepend(["rows", .. columns.Select(column => TextFormat.Count(column.Rows))])
        );
        if (metrics.Count > MaxMetrics)
            session.Line(
                $"{Plurals.Count(metrics.Count - MaxMetrics, "more metric is", "more metrics are")} in the output of --json."
            );
        ShowMethod(session, MetricIntervals.MethodOf(evaluations));
    }

    /// <summary>Prints the main scores of a search's final model, with their intervals.</summary>
    public static void ShowIntervals(CliSession session, SearchState search)
    {
        if (search.ConfidenceIntervals.Count == 0)
            return;

        session.Table(
            TextFormat.OrderMetrics(search.ConfidenceIntervals.Keys).Take(MaxMetrics),
            ("metric", metric => metric),
            ($"{search.Version}", metric =>
                Score(search.Scores, search.ConfidenceIntervals, metric)
            ),
            ("baseline", metric => Score(search.Baseline, null, metric))
        );
        ShowMethod(session, search.IntervalMethod);
    }

    /// <summary>Formats a metric with its interval, such as <c>0.8388 [0.7912, 0.8801]</c>. Returns an empty string for a missing metric.</summary>
    public static string Score(
        IReadOnlyDictionary<string, double> metrics,
        IReadOnlyDictionary<string, ConfidenceInterval>? intervals,
        string metric
    )
    {
        if (!metrics.TryGetValue(metric, out var value))
            return "";
        return intervals?.GetValueOrDefault(metric) is { } interval
            ? $"{TextFormat.Number(value)} [{TextFormat.Number(interval.Low)}, {TextFormat.Number(interval.High)}]"
            : TextFormat.Number(value);
    }

    /// <summary>Explains the brackets, if there are intervals.</summary>
    public static void ShowMethod(CliSession session, string? method)
    {
        if (method is not null)
            session.Line($"[ ]: 95% confidence intervals, which {method}.");
    }
}
