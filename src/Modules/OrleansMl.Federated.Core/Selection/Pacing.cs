namespace OrleansMl.Federated.Core.Selection;

/// <summary>
/// Implements pace steering (Bonawitz et al., "Towards federated learning at scale", 2019, section 2.3). Small populations return together so
/// that a round has enough devices. Large ones are spread out, or sleep until the round for which they are sampled.
/// </summary>
public static class Pacing
{
    /// <summary>Up to this many devices per place, all devices of a sampled job check in for every round.</summary>
    public const int DevicesPerPlace = 8;

    /// <summary>The part of a round's time within which its devices arrive. The rest is for training.</summary>
    public const double ArrivalFraction = 0.25;

    // Target check-ins per cohort place, since some devices are gone or ineligible.
    private const double CheckInsPerPlace = 2;

    // Slow rounds are paced as if they took this part of their deadline, so that they fill even if most devices are unavailable.
    private const double MaxPeriodFraction = 1.0 / 6;

    // Fraction of the wait, so that a small population does not return at the same instant.
    private const double Jitter = 0.1;
    private const double MinSeconds = 0.05;
    private const double MaxSeconds = 86_400;

    /// <summary>Returns how many devices a fixed-size sample invites. That fills a round if a seventh of them is available, or fewer with more places.</summary>
    public static double CountInvitations(int size, double overprovision) =>
        size * Math.Max(DevicesPerPlace, 6 * overprovision);

    /// <summary>Whether there are so many devices that most of them are not needed in a round.</summary>
    public static bool IsLargePopulation(long population, int target) =>
        population > TargetCheckIns(target);

    /// <summary>Computes the retry delay when no round is known: the given time with jitter, so that devices turned away together do not return together.</summary>
    public static double IdleSeconds(double idleSeconds, double draw) => idleSeconds * (0.5 + draw);

    /// <summary>Computes how long a device that received no task sleeps: 0.05 seconds to a day.</summary>
    /// <param name="offer">The job's latest round.</param>
    /// <param name="closedAt">When that round closed, or null if it is open.</param>
    /// <param name="device">The device's number, or null for a device that stays connected and so needs no appointment.</param>
    /// <param name="draw">A uniform random number from 0 to 1, drawn for each response.</param>
    public static double RetryAfterSeconds(
        RoundOffer offer,
        DateTimeOffset? closedAt,
        DateTimeOffset now,
        long? device,
        double draw
    )
    {
        var plan = offer.Round;
        var deadline = offer.DeadlineSeconds;
        if (offer.Timetable is { } timetable && device is { } number)
            return Math.Max(
                MinSeconds,
                UntilSampled(timetable, number, now, ArrivalFraction * deadline, draw)
            );

        var elapsed = (now - (closedAt ?? plan.OpenedAt)).TotalSeconds;
        var paused = closedAt is null ? 0 : Math.Max(0, offer.PauseSeconds - elapsed);

        // Until a round has ended, assume that the time so far will repeat.
        var period =
            offer.PeriodSeconds > 0
                ? offer.PeriodSeconds - offer.PauseSeconds
                : Math.Max(1, (now - plan.OpenedAt).TotalSeconds);
        var isLarge = IsLargePopulation(offer.Population, plan.Target);
        if (isLarge && offer.Members.IsEmpty)
        {
            // Each device checks in once per window on average, which yields the target number of check-ins per period.
            var window =
                Math.Min(period, MaxPeriodFraction * deadline)
                * offer.Population
                / TargetCheckIns(plan.Target);
            return Math.Clamp(
                paused + (Math.Min(window, MaxSeconds / 1.5) * (paused > 0 ? draw : 0.5 + draw)),
                MinSeconds,
                MaxSeconds
            );
        }

        // The next round is expected after the usual period, and an overdue one after the delay so far.
        var expected = closedAt is null
            ? Math.Max(0, offer.PeriodSeconds - offer.PauseSeconds)
            : offer.PauseSeconds;
        var untilNext = Math.Max(Math.Abs(expected - elapsed), isLarge ? period / 2 : 0);

        // Any device may be needed, so none sleeps through a round that opens earlier than expected.
        var seconds = Math.Min(untilNext, paused + (ArrivalFraction * deadline));
        var spread = Jitter * Math.Min(seconds, ArrivalFraction * deadline);
        return Math.Clamp(
            seconds + (draw * spread),
            MinSeconds,
            MaxSeconds * (1 - (draw * Jitter))
        );
    }

    /// <summary>Raises a wait to a minimum, which has jitter too.</summary>
    public static double AtLeast(double seconds, double minimum, double draw) =>
        Math.Max(seconds, minimum * (1 + (draw * Jitter)));

    /// <summary>Computes how long a reserve sleeps until it may take a place. Reserves arrive in random order.</summary>
    public static double UntilReservesSeconds(RoundOffer offer, DateTimeOffset now, double draw) =>
        Math.Clamp(
            (offer.ReservesAt - now).TotalSeconds
                + (draw * ArrivalFraction * offer.DeadlineSeconds / 2),
            MinSeconds,
            MaxSeconds
        );

    private static double UntilSampled(
        RoundTimetable timetable,
        long device,
        DateTimeOffset now,
        double arrivalSeconds,
        double draw
    )
    {
        var period = timetable.Period.TotalSeconds;
        var untilNext = (timetable.NextDueAt - now).TotalSeconds;
        var last = timetable.NextDraw + (long)(MaxSeconds / period);
        if (
            new CohortLottery(timetable.Key, timetable.Rate).FindDraw(
                device,
                timetable.NextDraw,
                last
            )
            is not { } sampled
        )
            return MaxSeconds * (0.5 + (draw / 2));

        // An overdue round may open at any moment. A device that returns early gets a new appointment, but a late one misses its round.
        var seconds =
            Math.Max(0, untilNext)
            + ((sampled - timetable.NextDraw) * period)
            + (draw * arrivalSeconds);
        return seconds <= MaxSeconds ? seconds : MaxSeconds * (0.5 + (draw / 2));
    }

    private static double TargetCheckIns(int target) => CheckInsPerPlace * Math.Max(1, target);
}
