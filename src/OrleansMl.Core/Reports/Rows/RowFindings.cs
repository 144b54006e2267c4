using OrleansMl.Contracts.Reports;

namespace OrleansMl.Core.Reports.Rows;

/// <summary>Reports what limits the validity of a report's rows, whatever the model's task.</summary>
internal static class RowFindings
{
    public static void AddSelection(SectionWriter general, RowSelection selection, int rows)
    {
        if (selection.IsHeldOut == false)
            general.AddFinding(
                FindingSeverity.Warning,
                "not_held_out",
                "The model was evaluated on rows that it was trained on, so its scores are too optimistic.",
                $"{rows:N0} rows of the split '{selection.Split}'",
                "Run the report on a test split, or on a dataset that the model has not seen (--data)."
            );
        if (rows < RowSelection.FewRows)
            general.AddFinding(
                FindingSeverity.Warning,
                "few_rows",
                "Too few rows were evaluated for reliable scores.",
                $"{rows} rows",
                "Run the report on a larger labeled dataset (--data)."
            );
    }

    /// <param name="reason">Why the first row was rejected.</param>
    /// <param name="imputed">The number of missing values that were imputed.</param>
    public static void AddUnscored(
        SectionWriter general,
        int rejected,
        int total,
        string? reason,
        int imputed
    )
    {
        if (rejected > 0)
            general.AddFinding(
                FindingSeverity.Warning,
                "unscorable_rows",
                $"The model cannot score some rows, and all metrics leave them out. The first error was: {reason}.",
                $"{rejected:N0} of {total:N0} rows",
                "Fix these values, or train a model that accepts them."
            );
        if (imputed > 0)
            general.AddNote($"{imputed:N0} missing values were imputed, as in batch scoring.");
    }
}
