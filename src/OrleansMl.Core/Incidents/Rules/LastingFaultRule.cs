using static OrleansMl.Core.Incidents.Rules.ColumnValues;

namespace OrleansMl.Core.Incidents.Rules;

/// <summary>
/// Continues a fault whose values have come to look plausible, as Fahrenheit does in winter. It lasts while each block is an ordinary step
/// from the last faulty one, and less than half as far from it as from the last sound one. Only a change back ends it.
/// </summary>
internal sealed class LastingFaultRule : IChangeRule
{
    public Incident? Find(ColumnChange change)
    {
        if (
            !change.Varies
            || change.Memory
                is not {
                    Faulty: { } faulty,
                    Cause: IncidentCause.UnitChange or IncidentCause.Swapped or IncidentCause.Jump
                }
        )
            return null;

        var step = change.Block.DistanceTo(faulty, change.Column);
        return step <= JumpFactor * change.Limits.MaxJump && step < change.Distance / 2
            ? change.ReportJump(
                1,
                $"{change.Name} has not returned to its earlier values: {change.Describe()}"
            )
            : null;
    }
}
