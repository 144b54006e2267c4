using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Core.Schedules;

namespace OrleansMl.Core.Flows;

/// <summary>A flow's schedule. Each scheduled time gets its own run, so short outages skip none.</summary>
public sealed record FlowTimetable : Timetable
{
    /// <summary>Applies the defaults for flows.</summary>
    public FlowTimetable() => Misfire = MisfirePolicy.FireAll;
}
