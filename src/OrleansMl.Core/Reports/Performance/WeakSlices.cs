using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Reports.Performance.Slices;

namespace OrleansMl.Core.Reports.Performance;

/// <summary>Reports the slices of the rows on which the model is significantly worse than on the others.</summary>
internal static class WeakSlices
{
    /// <summary>Every model has harder and easier rows, so a slice is only a warning if its error is this many times that of the others.</summary>
    public const double WarningRatio = 2;

    /// <summary>A warning also needs an error of at least this fraction of what a constant prediction has within the slice.</summary>
    private const double ConstantRatio = 0.8;

    /// <summary>A column that explains this fraction of the target's variance, but is no input, is probably derived from the outcome.</summary>
    private const double OutcomeFraction = 0.2;

    private const double SmallestPValue = 1e-300;

    public static void Write(ISlicedScores scored, SectionWriter section)
    {
        const string Analysis = "the search for weak slices";
        if (scored.All.Length < 2 * SliceSearch.MinRows)
        {
            section.Skip(Analysis, $"it needs at least {2 * SliceSearch.MinRows} {scored.Items}");
            return;
        }

        var search = scored.CreateSearch();
        if (search.Conditions == 0)
        {
            section.Skip(
                Analysis,
                $"the {scored.Items} have no column of numbers, dates or categories to slice by"
            );
            return;
        }

        var slices = search.Find(scored.Errors, scored.Dependence, scored.Context.Stop);
        var method =
            $"{search.Conditions:N0} candidate slices, each defined by one or two columns. The overall significance level is {SliceSearch.Significance:0%} (Bonferroni correction)";
        var title = scored.HasLabels ? "Weak slices" : "Slices with more flagged rows";
        section.AddMetric(
            "weak_slices",
            title,
            slices.Count,
            higherIsBetter: scored.HasLabels ? false : null
        );
        if (slices.Count == 0)
        {
            section.AddNote($"No weak slice was found among {method}.");
            return;
        }

        section.Add(
            new ReportTable
            {
                Name = "weak_slices",
                Title = title,
                Description =
                    $"The search tested {method}. Each slice in the table was tested without the rows of the slices above it.",
                Columns =
                [
                    "slice",
                    scored.Items,
                    scored.MainMetric,
                    "95% interval",
                    $"other {scored.Items}",
                    "corrected p-value",
                ],
                Rows = [.. slices.Select(slice => Row(scored, slice))],
            }
        );

        if (scored.HasLabels)
            AddFinding(scored, slices, section);
    }

    private static void AddFinding(
        ISlicedScores scored,
        List<WeakSlice> slices,
        SectionWriter section
    )
    {
        var severe = slices.Find(slice => scored.IsSevere(slice.Rows));
        var first = severe ?? slices[0];
        section.AddFinding(
            severe is null ? FindingSeverity.Info : FindingSeverity.Warning,
            "weak_slice",
            $"The model is worse where {first.Condition}{(slices.Count > 1 ? $". This is one of {slices.Count} weak slices" : "")}.",
            Compare(scored, first.Rows),
            severe is null
                ? "If these rows matter, add an input that helps to predict their target."
                : "Check the labels of these rows. Then add similar training rows, or add a feature that helps to predict their target."
        );
    }

    /// <summary>States the score of some rows and that of the others.</summary>
    public static string Compare(ISlicedScores scored, int[] rows) =>
        $"{scored.MainMetric} {ScoredRows.Format(scored.MainScore(rows))} on {rows.Length:N0} {scored.Items} against {ScoredRows.Format(scored.MainScore(scored.All.Except(rows)))} on the others";

    /// <summary>Returns the search of a classification or a regression.</summary>
    public static SliceSearch CreateSearch(ScoredRows scored)
    {
        // A column that reveals the outcome selects the errors without explaining them, and would hide the slices that do.
        var columns = Columns(scored.Context).ToList();
        return new SliceSearch(columns.ConvertAll(column => column.Bins))
        {
            Secondary =
            [
                .. columns
                    .Where(column =>
                        !column.IsInput && ExplainedFraction(scored, column.Bins) >= OutcomeFraction
                    )
                    .Select(column => column.Bins),
            ],
        };
    }

    public static bool IsSevere(ScoredRows scored, int[] rows)
    {
        var error = rows.Average(row => scored.Errors[row]);
        return error >= WarningRatio * scored.All.Except(rows).Average(row => scored.Errors[row])
            && error >= ConstantRatio * scored.ErrorOfConstant(rows);
    }

    private static IEnumerable<(BinnedColumn Bins, bool IsInput)> Columns(ReportContext context)
    {
        var rows = context.Evaluated;
        foreach (var (index, column) in rows.Schema.Index().DistinctBy(column => column.Item.Name))
        {
            var isInput = index < context.Features.Count;
            if (!isInput && DescribesTarget(context, column.Name))
                continue;
            if (BinnedColumn.ForSlices(column, rows.Columns[index], rows.Count) is { } bins)
                yield return (bins, isInput);
        }
    }

    /// <summary>Returns the fraction of the target's variance, or of its Gini impurity, that knowing a row's bin removes.</summary>
    private static double ExplainedFraction(ScoredRows scored, BinnedColumn column)
    {
        var bins = scored.All.GroupBy(row => column.Bins[row], row => scored.Targets[row]);
        return 1 - (bins.Sum(bin => Spread([.. bin])) / Spread(scored.Targets));

        double Spread(double[] targets)
        {
            if (scored.Context.IsClassification)
                return targets.Length
                    - (
                        targets.CountBy(target => target).Sum(label => Math.Pow(label.Value, 2))
                        / targets.Length
                    );

            var mean = targets.Average();
            return targets.Sum(target => Math.Pow(target - mean, 2));
        }
    }

    // Slices by the target would only repeat that rare classes and extreme values are hard.
    private static bool DescribesTarget(ReportContext context, string column) =>
        column == context.Label || column.StartsWith($"{context.Label}_", StringComparison.Ordinal);

    private static ReportCell[] Row(ISlicedScores scored, WeakSlice slice) =>
        [
            slice.Condition,
            slice.Rows.Length,
            scored.MainScore(slice.Rows),
            ScoredRows.Format(scored.MainInterval(slice.Rows)),
            scored.MainScore(scored.All.Except(slice.Rows)),
            Math.Max(slice.PValue, SmallestPValue),
        ];
}
