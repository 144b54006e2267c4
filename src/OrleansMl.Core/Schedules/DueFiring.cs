using OrleansMl.Contracts.Serving.Schedules;

namespace OrleansMl.Core.Schedules;

/// <summary>The firings that are due for a schedule at a given time.</summary>
/// <param name="Fire">The scheduled time to create a job for, or null if none.</param>
/// <param name="Missed">The missed firings that will not be made up, or null if none.</param>
/// <param name="Cursor">The time up to which all firings are now decided.</param>
public sealed record DueFiring(DateTimeOffset? Fire, ScheduleFiring? Missed, DateTimeOffset Cursor)
{
    /// <summary>
    /// Determines what is due since the cursor. Only the newest time may fire; older ones are missed, as is the newest if it is too late and
    /// the policy is to skip. Under the fire-all policy, returns the first time that is not late; call again with its cursor.
    /// </summary>
    /// <returns>Null when nothing is due.</returns>
    public static DueFiring? At(
        ScheduleTimes times,
        Timetable spec,
        DateTimeOffset cursor,
        DateTimeOffset now
    )
    {
        ArgumentNullException.ThrowIfNull(times);
        ArgumentNullException.ThrowIfNull(spec);
        var newest = times.Newest(cursor, now);
        // Jitter is smaller than any gap, so the previous firing is already due.
        if (newest is { } jittered && times.Jittered(jittered) > now)
            newest = times.Newest(cursor, jittered.AddTicks(-1));
        if (newest is not { } due)
            return null;
        if (spec.Misfire is MisfirePolicy.FireAll)
            due = First(times, spec, cursor, now) ?? due;
        var late = now - times.Jittered(due) > spec.MisfireAfter;
        var fires = !late || spec.Misfire is not MisfirePolicy.Skip;
        var (count, first) = times.Between(cursor, fires ? due : due.AddTicks(1));
        return new DueFiring(
            fires ? due : null,
            count == 0
                ? null
                : new ScheduleFiring
                {
                    Due = first,
                    Outcome = FiringOutcome.Missed,
                    At = now,
                    Count = count,
                    Last =
                        count == 1 ? null
                        : fires ? times.Newest(cursor, due.AddTicks(-1))
                        : due,
                },
            due
        );
    }

    /// <summary>Enumerates the times that will fire, starting with those already due.</summary>
    public static IEnumerable<DateTimeOffset> Upcoming(
        ScheduleTimes times,
        Timetable spec,
        DateTimeOffset cursor,
        DateTimeOffset now
    )
    {
        while (At(times, spec, cursor, now) is { } due)
        {
            cursor = due.Cursor;
            if (due.Fire is { } fires)
                yield return fires;
        }
        while (times.After(cursor) is { } next)
        {
            cursor = next;
            yield return next;
        }
    }

    /// <summary>Returns the first time that is due and not late.</summary>
    private static DateTimeOffset? First(
        ScheduleTimes times,
        Timetable spec,
        DateTimeOffset cursor,
        DateTimeOffset now
    )
    {
        var latest = now - spec.MisfireAfter;
        // Jitter delays firings, so an earlier scheduled time may not be late yet.
        var begin = latest - spec.Jitter;
        var next = times.After(begin > cursor ? begin.AddTicks(-1) : cursor);
        while (next is { } time && times.Jittered(time) < latest)
            next = times.After(time);
        return next is { } first && times.Jittered(first) <= now ? first : null;
    }
}
