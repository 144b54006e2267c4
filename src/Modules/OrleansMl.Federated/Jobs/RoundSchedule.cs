using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Selection;

namespace OrleansMl.Federated.Jobs;

/// <summary>Keeps a sampled job's rounds in step with the times that its sleeping devices were given.</summary>
internal static class RoundSchedule
{
    /// <summary>Devices that stay connected finish rounds early. The timetable follows them once it is this many periods ahead.</summary>
    private const int MaxPeriodsAhead = 2;

    private const int DeadlineToAggregationRatio = 20;

    /// <summary>Returns the state with a round whose deadline counts from the time when its devices are due.</summary>
    /// <param name="rate">The rate of a job that needs a timetable, or null.</param>
    /// <param name="idleSeconds">The mean time that devices sleep while they know of no round.</param>
    public static FederatedJobState Open(
        FederatedJobState state,
        RoundPlan plan,
        double? rate,
        double idleSeconds
    )
    {
        var cohort = state.Spec!.Cohort;
        var now = plan.OpenedAt;
        var opened = state with
        {
            Round = plan,
            NextDraw = state.NextDraw + 1,
            ReservesAt = now + HeadStart(state),
            Timetable = null,
        };
        if (rate is null)
            return opened;

        // The first round's devices have no appointment, so it waits for them to wake up.
        var period = cohort.Deadline + Gap(cohort);
        var due = state.Timetable is { } timetable
            ? Clamp(timetable.NextDueAt, now, now + (MaxPeriodsAhead * period))
            : Clamp(
                now + TimeSpan.FromSeconds(Pacing.IdleSeconds(idleSeconds, draw: 1)),
                now,
                now + period
            );
        return opened with
        {
            Round = plan with { Deadline = due + cohort.Deadline },
            ReservesAt = due > opened.ReservesAt ? due : opened.ReservesAt,
            Timetable = new RoundTimetable
            {
                Key = state.SamplingKey,
                Rate = rate.Value,
                NextDraw = opened.NextDraw,
                NextDueAt = due + period,
                Period = period,
            },
        };
    }

    /// <summary>Returns the state after a draw that has too few devices. The later draws keep their times.</summary>
    public static FederatedJobState SkipDraw(FederatedJobState state) =>
        state with
        {
            NextDraw = state.NextDraw + 1,
            Timetable = state.Timetable is { } timetable
                ? timetable with
                {
                    NextDraw = state.NextDraw + 1,
                    NextDueAt = timetable.NextDueAt + timetable.Period,
                }
                : null,
        };

    /// <summary>
    /// The time in which reserves get no place. With first-come selection, devices are paced to arrive within a round's usual duration, so
    /// a longer wait for them would only slow the job.
    /// </summary>
    private static TimeSpan HeadStart(FederatedJobState state)
    {
        var cohort = state.Spec!.Cohort;
        var longest = cohort.Deadline * Pacing.ArrivalFraction;
        var usual = state.PeriodSeconds - cohort.Pause.TotalSeconds;
        return cohort.Selection is CohortSelection.Arrival
            ? TimeSpan.FromSeconds(Math.Clamp(usual, 0, longest.TotalSeconds))
            : longest;
    }

    /// <summary>The time from a deadline until the next devices are due: the job's pause, and an allowance for aggregating the round.</summary>
    private static TimeSpan Gap(CohortSpec cohort) =>
        cohort.Pause
        + TimeSpan.FromSeconds(
            Math.Max(1, cohort.Deadline.TotalSeconds / DeadlineToAggregationRatio)
        );

    private static DateTimeOffset Clamp(
        DateTimeOffset time,
        DateTimeOffset min,
        DateTimeOffset max
    ) =>
        time < min ? min
        : time > max ? max
        : time;
}
