using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Interpretability;

namespace OrleansMl.Core.Reports.Interpretability;

/// <summary>Charts the mean prediction when every row is given the same value of one feature (Friedman 2001).</summary>
internal static class PartialDependence
{
    private const int MaxCategories = 10;
    private const int MaxClasses = 5;
    private const int MaxLabelLength = 40;

    public static void Write(
        ReportContext context,
        ExplainedSample sample,
        IReadOnlyList<int> ranking,
        int? element,
        SectionWriter section
    )
    {
        var (charts, points, wantedRows) = context.IsFull ? (12, 20, 500) : (4, 12, 100);
        var rows = Math.Clamp(
            context.PredictionBudget / 10 / (charts * points),
            1,
            Math.Min(Math.Min(wantedRows, sample.BatchRows), sample.Rows.Count)
        );
        var grids = ranking
            .Select(feature => (Feature: feature, Grid: GridOf(sample.Table, feature, points)))
            .Where(each => each.Grid.Length > 1)
            .Take(charts);

        List<IReadOnlyList<ReportCell>> exported = [];
        foreach (var (rank, (feature, grid)) in grids.Index())
        {
            var means = Array.ConvertAll(grid, source => MeanWith(sample, rows, feature, source));
            section.Add(
                Draw(context, sample, feature, grid) with
                {
                    Name = $"partial_dependence_{rank + 1}",
                    Description =
                        $"The mean prediction over {rows:N0} rows when this feature is set to the plotted value in every row.",
                    Series =
                    [
                        .. ElementsOf(sample, element)
                            .Select(each => new ReportSeries
                            {
                                Name = context.Classes.ElementAtOrDefault(each) ?? context.Label,
                                X = HasLabels(sample.Table.Features[feature])
                                    ? []
                                    : [.. grid.Select(row => sample.Table.Number(feature, row))],
                                Y = [.. means.Select(mean => mean[each])],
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
                        means[point][each],
                        (double)rows,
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
                Columns = ["feature", "value", "explained_class", "mean_prediction", "rows"],
                Rows = exported,
            }
        );
        section.AddNote(
            $"Partial dependence is averaged over {rows:N0} rows. It is plotted in the console and with --html, and --export writes it to partial_dependence.csv."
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

    private static double[] MeanWith(ExplainedSample sample, int rows, int feature, int source)
    {
        var outputs = sample.Predict(
            sample.Table.Compose(rows, (row, each) => each == feature ? source : row)
        );
        return [.. outputs[0].Select((_, element) => outputs.Average(row => row[element]))];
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
