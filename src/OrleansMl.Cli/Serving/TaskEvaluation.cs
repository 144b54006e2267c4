using OrleansMl.Cli.Datasets;
using OrleansMl.Cli.Training;
using OrleansMl.Cli.Work;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Cli.Serving;

/// <summary>Evaluates a named task in the cluster, because its metrics need whole queries, a series' history or the graph's own statistics. It also evaluates an update on unseen rows.</summary>
internal sealed class TaskEvaluation(CliSession session, ModelVersionSnapshot version)
{
    /// <summary>Imports a file under the name that Python's <c>evaluate</c> uses for a table, and returns the dataset's version.</summary>
    public async Task<string> ImportAsync(string path, TableOptions? table)
    {
        var options = new DatasetImportOptions
        {
            Table = table,
            Splits = new() { Validation = 0, Test = 0 },
        };
        var dataset = await ImportDisplay.RunAsync(session, progress =>
            session.Client.Datasets.ImportAsync(
                $"{version.Id.Name}-evaluation",
                [path],
                options,
                progress,
                session.Stopping
            )
        );
        session.Note($"imported the rows as the dataset {dataset.Id}");
        return $"{dataset.Id}";
    }

    /// <summary>Scores a split of a dataset, and prints the result.</summary>
    /// <param name="reportedSplit">The split of training whose metrics are shown too.</param>
    public async Task<ReportedMetrics> RunAsync(string dataset, string split, string reportedSplit)
    {
        var began = session.Environment.TimeProvider.GetTimestamp();

        // Without a version to compare with, the task would score the champion too.
        var task = await TaskRunner.RunAsync(
            session,
            "evaluate",
            "evaluating",
            new()
            {
                ["model"] = $"{version.Id}",
                ["against"] = $"{version.Id}",
                ["dataset"] = dataset,
                ["split"] = split,
            }
        );
        var result = task.ResultAs<ModelComparison>();
        var score = result.Slices[0];
        var metrics = ComparedMetrics.FromWire(score.Metrics);
        var baseline = ComparedMetrics.FromWire(score.Baseline);
        var intervals = score.Margins?.ToDictionary(
            margin => margin.Key,
            margin => ToInterval(margin.Key, metrics[margin.Key], margin.Value)
        )
            ?? [];
        var method =
            intervals.Count > 0
                ? "allow for rows that share a query, series, group or period"
                : null;

        // Without test rows, a forecast is scored on its backtest or on later values, which the notes name.
        var lacksSplit =
            split == "test"
            && TaskRegistry.Of(version.Signature).Windows?.HasOnlyBacktest(version.Evaluations)
                is true;
        if (lacksSplit && result.Dataset == version.Lineage.Dataset)
            reportedSplit = "cross_validation";

        var source = lacksSplit ? $"{result.Dataset}" : $"{result.Dataset}, split {split}";
        var reported = new ReportedMetrics(
            metrics,
            score.Rows,
            version.Evaluations.FirstOrDefault(each => each.Split == reportedSplit)
        );
        session.Result(
            new
            {
                model = version.Id,
                source,
                features = result.Features,
                imputed = result.Imputed ?? [],
                examples = score.Rows,
                matchesReported = reported.MatchesReported,
                seconds = session.Environment.TimeProvider.GetElapsedTime(began).TotalSeconds,
                metrics,
                reported = reported.Values,
                baseline,
                confidenceIntervals = intervals,
                intervalMethod = method,
                unanswered = result.Unanswered,
                withoutTruth = result.WithoutTruth,
                warnings = result.Warnings ?? [],
            },
            () =>
            {
                session.Line($"{version.Id} on {source}");
                reported.ShowTable(session, baseline, intervals);
                EvaluationText.ShowMethod(session, method);
                session.Line(Plurals.Count(score.Rows, "example"));
                ComparisonText.ShowNotes(session, result);
            }
        );
        return reported;
    }

    private static ConfidenceInterval ToInterval(string metric, double value, double margin)
    {
        var range = MetricCatalog.RangeOf(metric);
        return new()
        {
            Low = Math.Max(range.Min, value - margin),
            High = Math.Min(range.Max, value + margin),
        };
    }
}
