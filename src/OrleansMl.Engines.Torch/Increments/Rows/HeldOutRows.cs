using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training;

namespace OrleansMl.Engines.Torch.Increments.Rows;

/// <summary>Chooses the rows that the judged fit does not learn.</summary>
/// <param name="rows">The scanned rows.</param>
/// <param name="ages">Their numbers of newer rows.</param>
/// <param name="needsValidation">Whether early stopping or a threshold needs rows of its own, which then score nothing.</param>
internal sealed class HeldOutRows(
    List<ScannedRow> rows,
    int[] ages,
    SplitPolicy splits,
    bool needsValidation
)
{
    private const double Fraction = 0.2;

    private const int MaxRows = JudgedPredictions.MaxRows;

    /// <summary>A split by time holds out at least this many rows if it has enough unseen ones, however small the last append was.</summary>
    private const int MinRows = 100;

    /// <summary>Marks a part of an update's new rows.</summary>
    /// <param name="roles">The roles of all rows.</param>
    /// <param name="appended">The new rows without the old ones that the start version held out.</param>
    /// <param name="mayHaveBeenOpen">Whether a version may have learned the rows of the training split while they were open.</param>
    public void MarkForUpdate(RowRoles[] roles, int appended, bool mayHaveBeenOpen)
    {
        var newest = NewestFirst(roles);
        var heldOut = newest.FindAll(row => rows[row].Split != DatasetSplits.Train);

        // Rows that belong together, or that the user has assigned, stay in their splits.
        var keepsSplits =
            splits.Time is null
            && (
                splits.Kind is SplitKind.Given
                || (splits.Group ?? splits.Key ?? splits.Column) is not null
            )
            && heldOut.Count > 0
            && heldOut.Count < newest.Count;
        if (!keepsSplits && !mayHaveBeenOpen)
            MarkNewest(
                roles,
                newest,
                (int)Math.Min(Fraction * newest.Count, Math.Max(MinRows, Fraction * appended))
            );
        else if (needsValidation)
            MarkSplits(roles, heldOut);
        else
            Mark(roles, heldOut, RowRoles.Test);
    }

    /// <summary>Marks a part of all rows. By time, it is a part of the last append, so that the judged fit is more recent than its rival.</summary>
    public void MarkForRetraining(RowRoles[] roles)
    {
        var newest = NewestFirst(roles);
        var test = newest.Count(row => rows[row].Split == DatasetSplits.Test);
        if (splits.Time is null && test > 0)
        {
            MarkSplits(roles, newest);
            return;
        }

        var last = rows.Max(row => row.Version);
        var wanted = Math.Max(MinRows, Fraction * rows.Count(row => row.Version == last));
        var count = (int)Math.Min(wanted, test > 0 ? test : Fraction * rows.Count);
        MarkNewest(roles, newest, needsValidation ? 2 * count : count);
    }

    private static void Mark(RowRoles[] roles, IEnumerable<int> chosen, RowRoles role)
    {
        foreach (var row in chosen.Take(MaxRows))
            roles[row] |= role;
    }

    private List<int> NewestFirst(RowRoles[] roles) =>
        [
            .. Enumerable
                .Range(0, rows.Count)
                .Where(row => roles[row] == RowRoles.New)
                .OrderBy(row => ages[row]),
        ];

    private void MarkNewest(RowRoles[] roles, List<int> newest, int count)
    {
        var test = Math.Min(MaxRows, needsValidation ? count / 2 : count);
        Mark(roles, newest.Take(test), RowRoles.Test);
        if (needsValidation)
            Mark(roles, newest.Take(count).Skip(test), RowRoles.Validation);
    }

    private void MarkSplits(RowRoles[] roles, List<int> newest)
    {
        Mark(roles, newest.Where(row => rows[row].Split == DatasetSplits.Test), RowRoles.Test);
        if (needsValidation)
            Mark(
                roles,
                newest.Where(row => rows[row].Split == DatasetSplits.Validation),
                RowRoles.Validation
            );
    }
}
