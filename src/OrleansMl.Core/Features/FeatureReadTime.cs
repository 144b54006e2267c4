using System.Runtime.InteropServices;

namespace OrleansMl.Core.Features;

/// <summary>The point in time at which features are read.</summary>
/// <param name="At">Microseconds since 1970. Events that happened or became available later do not count.</param>
/// <param name="IsExclusive">Whether events that happened exactly at <paramref name="At"/> are left out too.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct FeatureReadTime(long At, bool IsExclusive = false)
{
    /// <summary>
    /// Returns the moment for a row that is itself an event of the view. The row sees what an online read saw just before its event
    /// arrived. Other events with the same time are left out too, because their order is unknown.
    /// </summary>
    /// <param name="ownEventTime">The row's event time in the view.</param>
    /// <param name="at">The time at which the row is joined.</param>
    public static FeatureReadTime Before(long ownEventTime, long at) =>
        ownEventTime <= at ? new(ownEventTime, IsExclusive: true) : new(at);
}
