using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Reports.Explanations;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Metrics.Intervals;

namespace OrleansMl.Core.Reports.Tasks;

/// <summary>Reports the permutation importance of a named task's inputs, in the task's own metric.</summary>
internal static class TaskImportance
{
    private const string Analysis = "feature importance";
    private const string ChangeColumn = "mean |score change|";
    private const string LossColumn = "permutation importance";

    public static void Write(TaskRows task, SectionWriter section)
    {
        if (task.Shuffle is null)
        {
            section.Skip(Analysis, "it is measured only for tasks on tables");
            return;
        }

        // All inputs are measured on the same rows, so they have the same metric.
        var inputs = task.Shuffle()
            .Select(Measure)
            .OrderByDescending(input => input.Value)
            .ToList();
        if (inputs.Count == 0)
        {
            section.Skip(
                Analysis,
                "no input can be shuffled. A forecast needs 'known' columns for that, and a backtest that can be replayed or test rows"
            );
            return;
        }

        var metric = inputs[0].Metric;
        var method = metric is null
            ? "No metric is defined on these rows, so the features are ranked by how much the score changes when each is shuffled."
            : $"Permutation importance shows by how much {metric.Name} gets worse when the feature is shuffled.";
        var shown =
            inputs.Count > FeatureImportance.TableRows
                ? $" These are the top {FeatureImportance.TableRows} of {inputs.Count:N0} features."
                : "";
        section.Add(
            new ReportTable
            {
                Name = "feature_importance",
                Title = "Feature importance",
                Description = $"{method} It was measured on {inputs[0].Rows:N0} rows.{shown}",
                Columns = ["feature", .. inputs[0].Cells.Keys],
                Rows = [.. inputs.Take(FeatureImportance.TableRows).Select(ToRow)],
            }
        );
        section.Add(
            FeatureImportance.Chart(
                inputs[0].Cells.Keys.First(),
                inputs.Select(input => (input.Name, input.Value))
            )
        );
    }

    private static ReportCell[] ToRow(Importance input) => [input.Name, .. input.Cells.Values];

    private static Importance Measure(ShuffledInput input)
    {
        Dictionary<string, double> cells = [];
        var metric = input.Before.Evaluator.ChooseMetric(input.Before.Sums, input.After.Sums);
        if (metric is not null)
        {
            var losses = Array.FindAll(
                input.Before.GainsOver(input.After, metric),
                double.IsFinite
            );
            cells[LossColumn] = losses.Average();
            cells["± (95%)"] = Variance.OfMean(losses)?.Margin ?? double.NaN;
        }

        if (input.Change is { } change)
            cells[ChangeColumn] = change;
        return new(input.Name, input.Rows, metric, cells);
    }

    private sealed record Importance(
        string Name,
        int Rows,
        MetricInfo? Metric,
        Dictionary<string, double> Cells
    )
    {
        public double Value => Cells[Metric is null ? ChangeColumn : LossColumn];
    }
}
