using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Models;
using OrleansMl.Core.Reports.Performance.Slices;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Reports.Performance;

/// <summary>Reports the metrics of each group of rows in a column that the user named.</summary>
internal static class GroupScores
{
    private const string PositiveRate = "positive_rate";
    private const string SelectionRate = "predicted_positive_rate";
    private const string FalsePositiveRate = "false_positive_rate";
    private const string MeanResidual = "mean_residual";
    private const int MaxBars = 20;

    /// <summary>The metrics of the table, as far as the groups have them.</summary>
    private static readonly string[] TwoClassMetrics =
    [
        MetricNames.RocAuc,
        MetricNames.Precision,
        MetricNames.Recall,
        FalsePositiveRate,
        PositiveRate,
        SelectionRate,
    ];
    private static readonly string[] OtherMetrics =
    [
        MetricNames.MacroF1,
        MetricNames.LogLoss,
        MetricNames.Covered,
        MetricNames.RootMeanSquaredError,
        MetricNames.R2,
        MeanResidual,
    ];

    /// <summary>The rates of two classes whose gaps are fairness criteria.</summary>
    private static readonly (string Metric, string Criterion)[] FairnessRates =
    [
        (MetricNames.Recall, "equal opportunity"),
        (FalsePositiveRate, "predictive equality"),
        (SelectionRate, "demographic parity"),
        (MetricNames.Precision, "predictive parity"),
    ];

    public static void Write(ISlicedScores scored, string column, SectionWriter section)
    {
        if (scored.GroupBy(column) is not { } bins)
        {
            section.Fail(
                $"Cannot group by '{column}': expected a column of numbers, dates, booleans or text with one value for each of the evaluated {scored.Items}."
            );
            return;
        }

        var groups = scored
            .All.GroupBy(row => bins.Bins[row])
            .OrderBy(group => group.Key)
            .Select(group => Score(scored, bins.Label(group.Key), [.. group]))
            .ToList();
        var name = GroupMetrics.NameOf(column);

        section.Add(Table(scored, column, name, groups));
        section.Add(Chart(scored, column, name, groups));

        var large = groups.FindAll(group => group.Rows.Length >= GroupMetrics.MinRows);
        section.AddMetric(
            GroupMetrics.SmallGroups(column),
            $"Groups of {column} with fewer than {GroupMetrics.MinRows} {scored.Items}",
            groups.Count - large.Count
        );
        if (large.Count < groups.Count)
            section.AddNote(
                $"{groups.Count - large.Count} of the {groups.Count} groups of '{column}' have fewer than {GroupMetrics.MinRows} {scored.Items}. These small groups are ignored when finding the worst group and the gaps between groups."
            );
        if (large.Count == 0)
            return;

        var metric = scored.MainMetric;
        var scores = large.ConvertAll(group => group.Metrics[scored.MainMetric]);
        var higherIsBetter = scored.HasLabels && MetricNames.HigherIsBetter(metric);
        section.AddMetric(
            $"worst_{metric}_by_{name}",
            $"Worst {metric} by {column}",
            higherIsBetter ? scores.Min() : scores.Max(),
            higherIsBetter
        );
        if (large.Count > 1)
            section.AddMetric(
                $"{metric}_gap_by_{name}",
                $"Largest {metric} gap by {column}",
                scores.Max() - scores.Min(),
                higherIsBetter: false
            );
        if (large.Count > 1 && scored.Context.PositiveClass is not null)
            AddFairnessGaps(column, large, section);
        if (groups.Count > 1 && scored.HasLabels)
            FindWeakGroup(scored, column, large, section);
    }

    private static void AddFairnessGaps(string column, List<Group> groups, SectionWriter section)
    {
        foreach (var (metric, criterion) in FairnessRates)
        {
            var rates = groups
                .Select(group => group.Metrics.GetValueOrDefault(metric, double.NaN))
                .Where(double.IsFinite)
                .ToList();
            var ignored =
                rates.Count < groups.Count
                    ? $", ignoring {groups.Count - rates.Count} of {groups.Count} groups where it is undefined"
                    : "";
            section.AddMetric(
                $"{metric}_gap_by_{GroupMetrics.NameOf(column)}",
                $"Largest {metric} gap by {column}: {criterion}{ignored}",
                rates.Count > 1 ? rates.Max() - rates.Min() : double.NaN,
                higherIsBetter: false
            );
        }
    }

    private static Group Score(ISlicedScores scored, string label, int[] rows) =>
        new(label, rows, scored.ScoreGroup(rows), scored.MainInterval(rows));

    /// <summary>Returns the metrics of a group of a classification or a regression.</summary>
    public static Dictionary<string, double> MetricsOf(ScoredRows scored, int[] rows)
    {
        var accumulator = scored.Accumulate(rows);
        var metrics = scored.Defined(accumulator.Compute());
        if (accumulator is not ClassMetrics { Confusion: var confusion })
            metrics[MeanResidual] = rows.Average(row =>
                scored.Targets[row] - scored.Predicted[row]
            );
        else if (scored.Context.PositiveClass is { } positive)
        {
            // A rate without any cases is NaN, which leaves its cell empty; a 0 would look like a measurement.
            double found = confusion[positive, positive];
            metrics[MetricNames.Precision] = found / confusion.Predicted(positive);
            metrics[MetricNames.Recall] = found / confusion.Actual(positive);
            metrics[FalsePositiveRate] =
                (confusion.Predicted(positive) - found) / confusion.Actual(1 - positive);
            metrics[PositiveRate] = (double)confusion.Actual(positive) / rows.Length;
            metrics[SelectionRate] = (double)confusion.Predicted(positive) / rows.Length;
        }

        var shown = scored.Context.PositiveClass is null ? OtherMetrics : TwoClassMetrics;
        return shown
            .Prepend(scored.MainMetric)
            .Where(metrics.ContainsKey)
            .ToDictionary(name => name, name => metrics[name]);
    }

    private static ReportTable Table(
        ISlicedScores scored,
        string column,
        string name,
        List<Group> groups
    )
    {
        var shown = groups
            .OrderByDescending(group => group.Metrics.Count)
            .SelectMany(group => group.Metrics.Keys)
            .Except([scored.MainMetric])
            .ToList();
        return new ReportTable
        {
            Name = $"groups_{name}",
            Title = $"Scores by {column}",
            Columns = [column, scored.Items, scored.MainMetric, "95% interval", .. shown],
            Rows =
            [
                .. groups.Select(
                    IReadOnlyList<ReportCell> (group) =>
                        [
                            group.Label,
                            group.Rows.Length,
                            group.Metrics[scored.MainMetric],
                            ScoredRows.Format(group.Interval),
                            .. shown.Select(metric =>
                                (ReportCell)group.Metrics.GetValueOrDefault(metric, double.NaN)
                            ),
                        ]
                ),
            ],
        };
    }

    private static ReportChart Chart(
        ISlicedScores scored,
        string column,
        string name,
        List<Group> groups
    )
    {
        var shown = groups.Take(MaxBars).ToList();
        return new ReportChart
        {
            Name = $"groups_{name}",
            Title = $"Score by {column}",
            Description =
                $"The lines are 95% confidence intervals.{(shown.Count < groups.Count ? $" The {MaxBars} largest groups are shown." : "")}",
            Kind = ChartKind.Bar,
            XLabel = column,
            YLabel = scored.MainMetric,
            Categories = [.. shown.Select(group => group.Label)],
            Series =
            [
                new ReportSeries
                {
                    Name = scored.MainMetric,
                    Y = [.. shown.Select(group => group.Metrics[scored.MainMetric])],
                    Low = [.. shown.Select(group => group.Interval?.Low ?? double.NaN)],
                    High = [.. shown.Select(group => group.Interval?.High ?? double.NaN)],
                },
            ],
        };
    }

    private static void FindWeakGroup(
        ISlicedScores scored,
        string column,
        List<Group> groups,
        SectionWriter section
    )
    {
        var test = new SliceTest(scored.Errors, scored.All);
        var (weakest, evidence) = groups
            .Select(group => (Group: group, Evidence: test.Evidence(group.Rows, scored.Dependence)))
            .MaxBy(tested => tested.Evidence);
        var comparisons = groups.Count * scored.Context.Options.Groups.Count;
        if (evidence < Math.Log(comparisons / SliceSearch.Significance))
            return;

        section.AddFinding(
            FindingSeverity.Warning,
            "weak_group",
            $"The model is significantly worse for the group '{weakest.Label}' of '{column}'.",
            WeakSlices.Compare(scored, weakest.Rows),
            "Check that the group has enough training rows and that its labels are as reliable as those of other groups."
        );
    }

    private sealed record Group(
        string Label,
        int[] Rows,
        Dictionary<string, double> Metrics,
        ConfidenceInterval? Interval
    );
}
