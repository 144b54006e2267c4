using OrleansMl.Core.Datasets;
using OrleansMl.Labeling.Documents;
using OrleansMl.Labeling.Votes;

namespace OrleansMl.Labeling.Tasks;

/// <summary>Describes what a labeled dataset leaves out, and what its test split can measure.</summary>
internal static class LabelNotes
{
    public static IEnumerable<string> Of(
        ResolvedLabeling resolved,
        RowLabels labels,
        HumanLabels human
    )
    {
        if (labels.UncoveredRows > 0)
            yield return DescribeUncovered(resolved, labels);

        // The new labels may take the name of the column of known labels, which is then replaced rather than left out.
        var leftOut = LabelingColumns.LeftOut(resolved.Labeling).ToList();
        if (leftOut.Remove(resolved.Labeling.Label))
            yield return $"In the labeled dataset, column '{resolved.Labeling.Label}' holds the final labels instead of its original values.";
        if (leftOut.Count > 0)
            yield return $"These columns were left out of the labeled dataset, because they hold votes or known labels and would leak the target: {VoteNotes.List(leftOut)}.";

        if (
            labels.Counts.Where(count => count.Value == 0).Select(count => count.Key).ToList() is
            { Count: > 0 } empty
        )
            yield return $"Classes that no row is labeled with: {VoteNotes.List(empty)}.";

        if (labels.FunctionRows > 0)
            yield return DescribeTestRows(human);
    }

    private static string DescribeUncovered(ResolvedLabeling resolved, RowLabels labels)
    {
        var rows =
            $"{labels.UncoveredRows:N0} of {resolved.Dataset.Rows:N0} rows have no human label and no vote from a labeling function";
        return labels.Unlabeled switch
        {
            UnlabeledRows.Keep => $"{rows}; their label columns are empty.",
            UnlabeledRows.Prior when labels.UncoveredLabel is { } label =>
                $"{rows}. The label model labeled all of them '{label.Class}', with a probability of {label.Probability:0%}. If that is wrong for most of these rows, label more of them manually, or set 'unlabeled: drop'.",
            _ when labels.FunctionRows == 0 => $"{rows} and were left out.",
            _ => $"{rows} and were left out. To include them, set 'unlabeled: prior'.",
        };
    }

    private static string DescribeTestRows(HumanLabels human)
    {
        var rows = Enumerable
            .Range(0, human.Labels.Length)
            .Count(row => human.Labels[row] >= 0 && human.Splits[row] == DatasetSplits.Test);
        return rows >= ProbabilisticLabels.MinHumanTestRows
            ? $"People labeled {rows:N0} test rows. The label model was not fitted to these labels. Test metrics will be computed on these rows only."
            : $"People labeled {rows} of the test rows. Measuring a model's true accuracy takes at least {ProbabilisticLabels.MinHumanTestRows} human-labeled test rows.";
    }
}
