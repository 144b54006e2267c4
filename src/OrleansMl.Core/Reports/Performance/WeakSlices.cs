using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Reports.Performance.Slices;

namespace OrleansMl.Core.Reports.Performance;

/// <summary>Reports the slices of the rows on which the model is significantly worse than on the others.</summary>
internal static class WeakSlices
{
    /// <summary>Every model has harder and easier rows, so a slice is only a warning if its error is this many times that of the others.</summary>
    private const double WarningRatio = 2;

    private const double SmallestPValue = 1e-300;

    public static void Write(ScoredRows scored, SectionWriter section)
    {
        const string Analysis = "the search for weak slices";
        if (scored.All.Length < 2 * SliceSearch.MinRows)
        {
            section.Skip(Analysis, $"it needs at least {2 * SliceSearch.MinRows} rows");
            return;
        }

        var search = new SliceSearch([.. Columns(scored.Context)]);
        if (search.Conditions == 0)
        {
            section.Skip(
                Analysis,
                "the rows have no column of numbers, dates or categories to slice by"
            );
            return;
        }

        var slices = search.Find(scored.Errors, scored.Dependence, scored.Context.Stop);
        var method =
            $"{search.Conditions:N0} conditions on one or two columns, at a significance level of {SliceSearch.Significance:0%} for all of them together (Bonferroni correction)";
        section.AddMetric("weak_slices", "Weak slices", slices.Count, higherIsBetter: false);
        if (slices.Count == 0)
        {
            section.AddNote($"No weak slice was found among {method}.");
            return;
        }

        section.Add(
            new ReportTable
            {
                Name = "weak_slices",
                Title = "Weak slices",
                Description =
                    $"Found among {method}. Each slice is tested without the rows of those above it.",
                Columns =
                [
                    "slice",
                    "rows",
                    scored.MainMetric,
                    "95% interval",
                    "other rows",
                    "corrected p-value",
                ],
                Rows = [.. slices.Select(slice => Row(scored, slice))],
            }
        );

        var first =
            slices.Find(slice => ErrorRatio(scored, slice.Rows) >= WarningRatio) ?? slices[0];
        section.AddFinding(
            ErrorRatio(scored, first.Rows) >= WarningRatio
                ? FindingSeverity.Warning
                : FindingSeverity.Info,
            "weak_slice",
            $"The model is worse where {first.Condition}{(slices.Count > 1 ? $", one of {slices.Count} weak slices" : "")}.",
            Compare(scored, first.Rows),
            "Check the labels of these rows, then add similar training rows or an input that explains them."
        );
    }

    /// <summary>Returns the mean error of some rows divided by that of the others.</summary>
    private static double ErrorRatio(ScoredRows scored, int[] rows) =>
        rows.Average(row => scored.Errors[row])
        / scored.All.Except(rows).Average(row => scored.Errors[row]);

    /// <summary>States the score of some rows and that of the others.</summary>
    public static string Compare(ScoredRows scored, int[] rows) =>
        $"{scored.MainMetric} {ScoredRows.Format(scored.MainScore(rows))} on {rows.Length:N0} rows against {ScoredRows.Format(scored.MainScore(scored.All.Except(rows)))} on the others";

    private static IEnumerable<BinnedColumn> Columns(ReportContext context)
    {
        var rows = context.Evaluated;
        return rows
            .Schema.Index()
            .Where(column =>
                column.Index < context.Features.Count || !DescribesTarget(context, column.Item.Name)
            )
            .DistinctBy(column => column.Item.Name)
            .Select(column =>
                BinnedColumn.ForSlices(column.Item, rows.Columns[column.Index], rows.Count)
            )
            .OfType<BinnedColumn>();
    }

    // Slices by the target would only repeat that rare classes and extreme values are hard.
    private static bool DescribesTarget(ReportContext context, string column) =>
        column == context.Label || column.StartsWith($"{context.Label}_", StringComparison.Ordinal);

    private static ReportCell[] Row(ScoredRows scored, WeakSlice slice) =>
        [
            slice.Condition,
            slice.Rows.Length,
            scored.MainScore(slice.Rows),
            ScoredRows.Format(scored.MainInterval(scored.Accumulate(slice.Rows), slice.Rows)),
            scored.MainScore(scored.All.Except(slice.Rows)),
            Math.Max(slice.PValue, SmallestPValue),
        ];
}
