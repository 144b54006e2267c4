namespace OrleansMl.Core.Incidents.Rules;

/// <summary>
/// Finds a change point. The distance to the previous sound block, Wasserstein for numbers and total variation for categories, must exceed the
/// largest between neighboring blocks of the history. The block must also be far from all of those, so a return to an earlier regime is no fault.
/// </summary>
internal sealed class JumpRule : IChangeRule
{
    public Incident? Find(ColumnChange change)
    {
        var history = change.History;
        var isMovingOn =
            history.IsCalendar
            && (history.IsOrdered || history.Distinct.Length == 1)
            && history.Cycle != TimeSpan.HoursPerDay;
        if (!change.CanJump || !change.IsAbrupt || isMovingOn || change.HasShortWindows)
            return null;

        // A shuffled history says how fast a column changes only if the live blocks resemble it.
        var isCalibrated = history.IsOrdered || change.PreviousResemblesHistory;
        return isCalibrated && !change.IsFamiliar
            ? change.ReportJump(
                1,
                $"{change.Name} has changed faster than ever before: {change.Describe()}"
            )
            : null;
    }
}
