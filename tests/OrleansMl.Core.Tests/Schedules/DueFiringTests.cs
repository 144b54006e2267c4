using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Core.Schedules;
using static OrleansMl.Core.Tests.Schedules.ScheduleTimesTests;

namespace OrleansMl.Core.Tests.Schedules;

public sealed class DueFiringTests
{
    private static readonly DateTimeOffset Begin = At("2026-01-01T00:00Z");

    [Fact]
    public void Nothing_is_due_before_its_time_and_one_firing_is_due_at_it()
    {
        Assert.Null(Due(Spec("0 * * * *"), Begin.AddMinutes(59)));

        var due = Due(Spec("0 * * * *"), Begin.AddMinutes(60))!;

        Assert.Equal((Begin.AddHours(1), Begin.AddHours(1)), (due.Fire, due.Cursor));
        Assert.Null(due.Missed);
        Assert.Null(Due(Spec("0 * * * *"), Begin.AddMinutes(60), due.Cursor));
    }

    [Fact]
    public void After_downtime_only_the_newest_firing_runs_and_the_others_are_missed()
    {
        var due = Due(Spec("0 * * * *"), Begin.AddHours(5).AddMinutes(20))!;

        Assert.Equal(Begin.AddHours(5), due.Fire);
        Assert.Equal(
            (4, Begin.AddHours(1), Begin.AddHours(4)),
            (due.Missed!.Count, due.Missed.Due, due.Missed.Last)
        );
        Assert.Equal(Begin.AddHours(5), due.Cursor);
    }

    [Fact]
    public void A_skipping_schedule_drops_late_firings_and_runs_the_newest_timely_one()
    {
        var spec = Spec("0 * * * *") with { Misfire = MisfirePolicy.Skip };

        var late = Due(spec, Begin.AddHours(5).AddMinutes(20))!;
        var onTime = Due(spec, Begin.AddHours(5).AddMinutes(4))!;

        Assert.Null(late.Fire);
        Assert.Equal((5, Begin.AddHours(5)), (late.Missed!.Count, late.Cursor));
        Assert.Equal(Begin.AddHours(5), late.Missed.Last);
        Assert.Equal((Begin.AddHours(5), 4), (onTime.Fire, onTime.Missed!.Count));
    }

    [Fact]
    public void A_single_late_firing_is_the_only_one_missed()
    {
        var spec = Spec("0 * * * *") with { Misfire = MisfirePolicy.Skip };

        var due = Due(spec, Begin.AddHours(1).AddMinutes(6))!;

        Assert.Equal((1, null), (due.Missed!.Count, due.Missed.Last));
    }

    [Fact]
    public void With_jitter_a_firing_is_due_at_its_jittered_time_and_not_before()
    {
        var spec = Spec("0 * * * *") with { Jitter = TimeSpan.FromMinutes(59) };
        var comes = Times(spec).Jittered(Begin.AddHours(2));

        Assert.Equal(Begin.AddHours(1), Due(spec, comes.AddSeconds(-1))!.Fire);
        Assert.Equal(Begin.AddHours(2), Due(spec, comes)!.Fire);
    }

    [Fact]
    public void With_catch_up_all_timely_firings_run_and_after_long_downtime_only_the_newest()
    {
        var spec = Spec("* * * * *") with { Misfire = MisfirePolicy.FireAll };

        Assert.Equal([1, 2, 3, 4], Minutes(Begin.AddMinutes(4).AddSeconds(30)));
        // Five minutes late at the most.
        Assert.Equal([5, 6, 7, 8, 9], Minutes(Begin.AddMinutes(9).AddSeconds(59)));
        Assert.Equal([0], Minutes(Begin.AddDays(1).AddMinutes(30), Spec("0 0 * * *")));

        IEnumerable<double> Minutes(DateTimeOffset now, Timetable? other = null) =>
            DueFiring
                .Upcoming(
                    Times(other ?? spec),
                    (other ?? spec) with
                    {
                        Misfire = MisfirePolicy.FireAll,
                    },
                    Begin,
                    now
                )
                .TakeWhile(time => time <= now)
                .Select(time => (time - Begin).TotalMinutes % 1_440);
    }

    [Theory]
    [InlineData("30 2 * * *")]
    [InlineData("*/20 * * * *")]
    [InlineData("0 3 * * *")]
    public void Firings_follow_the_schedule_despite_clock_changes(string cron)
    {
        foreach (var policy in Enum.GetValues<MisfirePolicy>())
        {
            // Over both changes of Berlin's clocks.
            foreach (var change in new[] { "2026-03-28T12:00Z", "2026-10-24T12:00Z" })
            {
                var spec = Spec(cron, "Europe/Berlin") with { Misfire = policy };
                var (times, begin) = (Times(spec), At(change));
                var said = DueFiring
                    .Upcoming(times, spec, begin, begin)
                    .TakeWhile(time => time <= begin.AddDays(2))
                    .ToList();
                List<DateTimeOffset> ran = [];
                var cursor = begin;
                for (var minute = 0; minute <= 49 * 60; minute++)
                {
                    // Setting the clock back by an hour must not repeat a firing.
                    var seen = begin.AddMinutes(minute < 20 * 60 ? minute : minute - 60);
                    while (DueFiring.At(times, spec, cursor, seen) is { } due)
                    {
                        cursor = due.Cursor;
                        ran.Add(Assert.NotNull(due.Fire));
                        Assert.Null(due.Missed);
                    }
                }
                Assert.Equal(said, ran);
            }
        }
    }

    [Fact]
    public void Counting_missed_firings_after_long_downtime_is_bounded()
    {
        var due = Due(Spec("* * * * *"), Begin.AddDays(2_000))!;

        Assert.Equal(Begin.AddDays(2_000), due.Fire);
        Assert.Equal(ScheduleTimes.MaxCounted, due.Missed!.Count);
        Assert.Equal(Begin.AddDays(2_000).AddMinutes(-1), due.Missed.Last);
    }

    private static DueFiring? Due(
        Timetable spec,
        DateTimeOffset now,
        DateTimeOffset? cursor = null
    ) => DueFiring.At(Times(spec), spec, cursor ?? Begin, now);
}
