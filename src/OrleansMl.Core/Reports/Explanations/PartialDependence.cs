using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Charts;
using OrleansMl.Core.Explanations;

namespace OrleansMl.Core.Reports.Explanations;

/// <summary>Charts the mean prediction when every row is given the same value of one feature (Friedman 2001).</summary>
internal static class PartialDependence
{
    private const int MaxCategories = 10;
    private const int MaxClasses = 5;
    private const int MaxLabelLength = 40;
    private const int MinPoints = 6;
    private const int EnoughRows = 100;

    public static void Write(
        ReportContext context,
        ExplainedSample sample,
        IReadOnlyList<int> ranking,
        int? element,
        int budget,
        SectionWriter section
    )
    {
        var (charts, maxPoints, wantedRows) = context.IsFull ? (12, 20, 500) : (4, 12, 300);
        var maxRows = Math.Min(Math.Min(wantedRows, sample.BatchRows), sample.Rows.Count);
        // Too few rows shift the whole curve, so a small budget reduces the grid first.
        var points = Math.Clamp(
            budget / (charts * Math.Clamp(maxRows, 1, EnoughRows)),
            MinPoints,
            maxPoints
        );
        var rows = Math.Clamp(budget / (charts * points), 1, maxRows);
        var total = context.Evaluated.Count;
        var averaged =
            rows < total ? $"{rows:N0} of the {total:N0} evaluated rows" : $"all {rows:N0} rows";
        var grids = ranking
            .Select(feature => (Feature: feature, Grid: GridOf(sample.Table, feature, points)))
            .Where(each => each.Grid.Length > 1)
            .Take(charts);

        List<IReadOnlyList<ReportCell>> exported = [];
        foreach (var (rank, (feature, grid)) in grids.Index())
        {
            var means = Array.ConvertAll(grid, source =>
                MeanWith(sample, rows, total, feature, source)
            );
            var margin = ElementsOf(sample, element)
                .Max(each => means.Max(mean => mean[each].Margin));
            var error =
                margin > 0
                    ? $" The sampling error is up to ±{ChartLabels.Number(margin)} at 95% confidence."
                    : "";
            section.Add(
                Draw(context, sample, feature, grid) with
                {
                    Name = $"partial_dependence_{rank + 1}",
                    Description =
                        $"The mean prediction over {averaged} when this feature is set to the plotted value in every row.{error}",
                    Series =
                    [
                        .. ElementsOf(sample, element)
                            .Select(each => new ReportSeries
                            {
                                Name = context.Classes.ElementAtOrDefault(each) ?? context.Label,
                                X = HasLabels(sample.Table.Features[feature])
                                    ? []
                                    : [.. grid.Select(row => sample.Table.Number(feature, row))],
                                Y = [.. means.Select(mean => mean[each].Mean)],
                            }),
                    ],
                }
            );

            foreach (var each in ElementsOf(sample, element))
            {
                foreach (var (point, source) in grid.Index())
                    exported.Add([
                        sample.Names[feature],
                        ValueOf(sample.Table, feature, source),
                        context.Classes.ElementAtOrDefault(each),
                        means[point][each].Mean,
                        (double)rows,
                        means[point][each].Margin,
                    ]);
            }
        }
        if (exported.Count == 0)
            return;

        section.AddData(
            new ReportTable
            {
                Name = "partial_dependence",
                Title = "Partial dependence",
                Columns =
                [
                    "feature",
                    "value",
                    "explained_class",
                    "mean_prediction",
                    "rows",
                    "margin",
                ],
                Rows = exported,
            }
        );
        section.AddNote(
            $"Partial dependence is averaged over {averaged}. To see the plots, open the web console or pass --html. Pass --export to write the values to partial_dependence.csv."
        );
    }

    private static ReportCell ValueOf(FeatureTable table, int feature, int row) =>
        HasLabels(table.Features[feature])
            ? (ReportCell)table.Text(feature, row)
            : (ReportCell)table.Number(feature, row);

    /// <summary>Returns rows whose values form the grid: the most frequent categories, or evenly spaced quantiles.</summary>
    private static int[] GridOf(FeatureTable table, int feature, int points)
    {
        var rows = Enumerable.Range(0, table.Rows);
        if (table.Features[feature].IsCategorical)
            // Free text and IDs have no values that repeat.
            return
            [
                .. rows.GroupBy(row => table.Text(feature, row))
                    .Where(same => same.Count() > 1)
                    .OrderByDescending(same => same.Count())
                    .Take(MaxCategories)
                    .Select(same => same.First()),
            ];

        int[] sorted =
        [
            .. rows.Where(row => double.IsFinite(table.Number(feature, row)))
                .OrderBy(row => table.Number(feature, row)),
        ];
        int[] distinct = [.. sorted.DistinctBy(row => table.Number(feature, row))];
        if (distinct.Length <= points)
            return distinct;

        int[] grid = [.. Quantiles(sorted, points).DistinctBy(row => table.Number(feature, row))];
        if (grid.Length >= points / 2)
            return grid;

        // Most quantiles fall on one frequent value, such as 0, so the other values get the remaining points.
        return
        [
            .. grid.Concat(Quantiles(distinct, points - grid.Length))
                .DistinctBy(row => table.Number(feature, row))
                .OrderBy(row => table.Number(feature, row)),
        ];
    }

    private static IEnumerable<int> Quantiles(int[] sorted, int count) =>
        Enumerable.Range(0, count).Select(i => sorted[(int)((i + 0.5) / count * sorted.Length)]);

    /// <summary>Returns each output's mean, with its 95% margin as an estimate of the mean over all <paramref name="total"/> rows; NaN for a sample of one row.</summary>
    private static (double Mean, double Margin)[] MeanWith(
        ExplainedSample sample,
        int rows,
        int total,
        int feature,
        int source
    )
    {
        var outputs = sample.Predict(
            sample.Table.Compose(rows, (row, each) => each == feature ? source : row)
        );
        return [.. Enumerable.Range(0, outputs[0].Length).Select(Estimate)];

        (double Mean, double Margin) Estimate(int element)
        {
            var mean = outputs.Average(row => row[element]);
            if (rows >= total)
                return (mean, 0);

            var variance = outputs.Sum(row => Math.Pow(row[element] - mean, 2)) / (rows - 1);
            return (mean, 1.96 * Math.Sqrt(variance / rows * (total - rows) / total));
        }
    }

    /// <summary>Returns the explained class, or else the most frequently predicted ones.</summary>
    private static IEnumerable<int> ElementsOf(ExplainedSample sample, int? element) =>
        element is { } chosen
            ? [chosen]
            : Enumerable
                .Range(0, sample.Served[0].Length)
                .OrderByDescending(each => sample.Served.Sum(row => row[each]))
                .Take(MaxClasses);

    private static bool HasLabels(Feature feature) => feature.IsCategorical || feature.IsTime;

    private static ReportChart Draw(
        ReportContext context,
        ExplainedSample sample,
        int feature,
        int[] grid
    )
    {
        var described = sample.Table.Features[feature];
        return new ReportChart
        {
            Name = "",
            Title = $"Partial dependence on {sample.Names[feature]}",
            Kind = described.IsCategorical ? ChartKind.Bar : ChartKind.Line,
            XLabel = sample.Names[feature],
            YLabel = context.IsClassification
                ? "mean probability"
                : $"mean predicted {context.Label}",
            Categories = HasLabels(described) ? [.. grid.Select(Label)] : [],
            Series = [],
        };

        string Label(int row) =>
            sample.Table.Text(feature, row) switch
            {
                null => "(missing)",
                { Length: > MaxLabelLength } text => $"{text[..MaxLabelLength]}…",
                var text => text,
            };
    }
}
