using System.Text.Json;
using OrleansMl.Console.Layout;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Training;

/// <summary>Searches and sorts training runs by their summaries. The catalog can only list them by age.</summary>
internal static class RunListing
{
    public const int MaxRuns = 20_000;
    public const string Newest = "-submitted";

    private const int Chunk = 1000;

    private static readonly string[] Columns =
    [
        "name",
        "model",
        "dataset",
        "duration",
        "score",
        "submitted",
    ];
    private static readonly string[] Scores =
    [
        "roc_auc",
        "accuracy",
        "r2",
        "rmse",
        "matched",
        "loss",
    ];

    /// <summary>Returns the name of the metric that lists show for a run; null before the run has one.</summary>
    public static string? ScoreOf(TrainingRunSummary run) =>
        Array.Find(Scores, run.Metrics.ContainsKey);

    /// <summary>Returns a page of the runs that contain a text, their number, and whether older runs were left out.</summary>
    public static async Task<(Listing<TrainingRunSummary> Page, int Total, bool IsCut)> SearchAsync(
        ICatalog catalog,
        CatalogQuery query,
        Caller viewer,
        string text,
        string sort,
        CancellationToken cancellationToken
    )
    {
        if (!Columns.Contains(sort.TrimStart('-')))
            throw RequestException.Invalid(
                $"sort: expected one of {string.Join(", ", Columns)}, with a minus sign for descending order; got '{sort}'."
            );

        List<CatalogEntry> rows = [];
        for (var offset = 0; offset < MaxRuns && rows.Count == offset; offset += Chunk)
            rows.AddRange(
                await catalog.ListAsync(
                    query with
                    {
                        Offset = offset,
                        Limit = Chunk,
                    },
                    cancellationToken
                )
            );

        // A run that is submitted meanwhile shifts the chunks, which repeats a row.
        var runs = rows.DistinctBy(row => row.Key)
            .Select(row =>
                JsonSerializer.Deserialize<TrainingRunSummary>(row.Summary, ContractsJson.Options)!
            )
            .Where(run => viewer.Models.Permit(run.Model) && Contains(run, text))
            .ToList();

        var end = query.Offset + query.Limit;
        var page = new Listing<TrainingRunSummary>(
            [.. Sort(runs, sort).Skip(query.Offset).Take(query.Limit)],
            query.Offset,
            Previous: null,
            end < runs.Count ? end : null
        );
        return (page, runs.Count, rows.Count == MaxRuns);
    }

    private static bool Contains(TrainingRunSummary run, string text) =>
        new[] { run.Name, run.Id.Value, run.Model, run.Dataset.ToString() }.Any(value =>
            value.Contains(text, StringComparison.OrdinalIgnoreCase)
        );

    private static IEnumerable<TrainingRunSummary> Sort(List<TrainingRunSummary> runs, string sort)
    {
        return sort.TrimStart('-') switch
        {
            "name" => By(run => run.Name),
            "model" => By(run => (run.Model, run.Version?.Version)),
            "dataset" => By(run => (run.Dataset.Name, run.Dataset.Version)),
            "duration" => By(run => run.TrainingSeconds),

            // Scores of different metrics are not comparable, so each metric is ranked separately.
            "score" => By(SortableScore).OrderBy(run => (ScoreOf(run) is null, ScoreOf(run))),
            _ => By(run => run.SubmittedAt),
        };

        IEnumerable<TrainingRunSummary> By<T>(Func<TrainingRunSummary, T> key) =>
            sort.StartsWith('-') ? runs.OrderByDescending(key) : runs.OrderBy(key);
    }

    private static double SortableScore(TrainingRunSummary run) =>
        ScoreOf(run) switch
        {
            null => 0,
            var name when MetricNames.HigherIsBetter(name) => run.Metrics[name],
            var name => -run.Metrics[name],
        };
}
