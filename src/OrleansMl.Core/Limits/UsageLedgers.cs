using OrleansMl.Contracts.Serving.Limits;

namespace OrleansMl.Core.Limits;

/// <summary>
/// Pure functions for usage and quota accounting. Silos reserve quota before admitting requests, and a lost silo's reservation counts as used,
/// so usage plus reservations never exceeds a quota.
/// </summary>
public static class UsageLedgers
{
    /// <summary>Applies a silo's usage report.</summary>
    /// <param name="ledger">The counts so far.</param>
    /// <param name="report">A silo's usage and demand. A report number that was already applied changes nothing.</param>
    /// <param name="lostAfter">The time without a report after which a silo is considered lost.</param>
    public static (UsageLedger Ledger, UsageGrant Grant) Apply(
        UsageLedger ledger,
        UsageReport report,
        LimitPolicy policy,
        DateTimeOffset now,
        TimeSpan lostAfter
    )
    {
        ArgumentNullException.ThrowIfNull(ledger);
        ArgumentNullException.ThrowIfNull(report);
        ArgumentNullException.ThrowIfNull(policy);
        ledger = Fold(Roll(ledger, now), report.Instance, now - lostAfter);
        var today = ledger.Day;
        var held = ledger.Holdings.FirstOrDefault(h => h.Instance == report.Instance);
        if (held is not null && report.Number <= held.Number)
            return (ledger, held.Grant);
        var day = report.Day == default ? today : report.Day;
        if (day == today)
            ledger = ledger with { Today = Add(ledger.Today, report.Used) };
        if (IsSameMonth(day, today))
            ledger = ledger with { Month = Add(ledger.Month, report.Used) };
        // Conservatively count another day's leftover reservation against today until the silo returns it.
        var mine = new UsageHolding
        {
            Instance = report.Instance,
            Number = report.Number,
            Day = today,
            Requests = Remaining(held?.Requests, report.Used.Requests, report.ReturnedRequests),
            Rows = Remaining(held?.Rows, report.Used.Rows, report.ReturnedRows),
            Grant = new UsageGrant { Day = today },
            SeenAt = now,
        };
        var others = ledger.Holdings.Where(h => h.Instance != report.Instance).ToList();
        ledger = ledger with { Holdings = [.. others, mine] };
        var rest = GetRemainingQuota(ledger, policy);
        var requests = Grant(
            report.WantedRequests,
            report.NeededRequests,
            Min(rest.RequestsToday, rest.RequestsThisMonth),
            ledger.Holdings.Count
        );
        var rows = Grant(
            report.WantedRows,
            report.NeededRows,
            Min(rest.RowsToday, rest.RowsThisMonth),
            ledger.Holdings.Count
        );
        var (exhausted, seconds) = Exhausted(report, rest, now);
        var grant = new UsageGrant
        {
            Day = today,
            Requests = requests,
            Rows = rows,
            Exhausted = exhausted,
            ExhaustedSeconds = seconds,
            DayRequestsLeft = rest.RequestsToday - requests,
            MonthRequestsLeft = rest.RequestsThisMonth - requests,
        };
        mine = mine with
        {
            Requests = mine.Requests + requests,
            Rows = mine.Rows + rows,
            Grant = grant,
        };
        return (ledger with { Holdings = [.. others, mine] }, grant);
    }

    /// <summary>Advances the ledger to a time, resetting usage on a new day or month.</summary>
    public static UsageLedger Roll(UsageLedger ledger, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(ledger);
        var today = DateOnly.FromDateTime(now.UtcDateTime);
        // If the clock was set back, keep counting under the day already begun.
        if (today <= ledger.Day)
            return ledger;
        return ledger with
        {
            Day = today,
            Today = new UsageCounts(),
            Month = IsSameMonth(today, ledger.Day) ? ledger.Month : new UsageCounts(),
        };
    }

    /// <summary>Returns the quota that is neither used nor reserved.</summary>
    public static RemainingQuota GetRemainingQuota(UsageLedger ledger, LimitPolicy policy)
    {
        ArgumentNullException.ThrowIfNull(ledger);
        ArgumentNullException.ThrowIfNull(policy);
        var today = ledger.Holdings.Where(h => h.Day == ledger.Day).ToList();
        var month = ledger.Holdings.Where(h => IsSameMonth(h.Day, ledger.Day)).ToList();
        return new RemainingQuota
        {
            RequestsToday = GetRemainingQuota(
                policy.RequestsPerDay,
                ledger.Today.Requests + ledger.Today.LostRequests,
                today.Sum(h => h.Requests)
            ),
            RowsToday = GetRemainingQuota(
                policy.RowsPerDay,
                ledger.Today.Rows + ledger.Today.LostRows,
                today.Sum(h => h.Rows)
            ),
            RequestsThisMonth = GetRemainingQuota(
                policy.RequestsPerMonth,
                ledger.Month.Requests + ledger.Month.LostRequests,
                month.Sum(h => h.Requests)
            ),
            RowsThisMonth = GetRemainingQuota(
                policy.RowsPerMonth,
                ledger.Month.Rows + ledger.Month.LostRows,
                month.Sum(h => h.Rows)
            ),
        };
    }

    // A lost silo may have used its whole reservation.
    private static UsageLedger Fold(UsageLedger ledger, string reporting, DateTimeOffset before)
    {
        foreach (
            var lost in ledger.Holdings.Where(h => h.SeenAt < before && h.Instance != reporting)
        )
        {
            ledger = ledger with
            {
                Today = lost.Day == ledger.Day ? Lose(ledger.Today, lost) : ledger.Today,
                Month = IsSameMonth(lost.Day, ledger.Day) ? Lose(ledger.Month, lost) : ledger.Month,
                Holdings = [.. ledger.Holdings.Where(h => h != lost)],
            };
        }
        return ledger;
    }

    private static UsageCounts Lose(UsageCounts counts, UsageHolding lost) =>
        counts with
        {
            LostRequests = counts.LostRequests + lost.Requests,
            LostRows = counts.LostRows + lost.Rows,
        };

    private static UsageCounts Add(UsageCounts counts, UsageCounts used) =>
        counts with
        {
            Requests = counts.Requests + used.Requests,
            Rows = counts.Rows + used.Rows,
            Bytes = counts.Bytes + used.Bytes,
            Refused = counts.Refused + used.Refused,
        };

    private static long Remaining(long? held, long used, long returned) =>
        Math.Max(0, (held ?? 0) - used - returned);

    private static long? GetRemainingQuota(long? quota, long used, long reserved) =>
        quota is { } most ? Math.Max(0, most - used - reserved) : null;

    private static long? Min(long? a, long? b) =>
        a is null ? b
        : b is null ? a
        : Math.Min(a.Value, b.Value);

    // Reserve at most half of an equal share of the remainder, to leave some for other silos.
    private static long Grant(long wanted, long needed, long? left, int silos)
    {
        if (left is not { } rest || rest < needed)
            return 0;
        return Math.Min(rest, Math.Max(needed, Math.Min(wanted, rest / (2 * silos))));
    }

    private static (string Name, double Seconds) Exhausted(
        UsageReport report,
        RemainingQuota rest,
        DateTimeOffset now
    )
    {
        var day = now.UtcDateTime.Date;
        var toMonth = (new DateTime(day.Year, day.Month, 1).AddMonths(1) - now.UtcDateTime);
        var toDay = (day.AddDays(1) - now.UtcDateTime);
        if (report.NeededRequests > rest.RequestsThisMonth)
            return ("requestsPerMonth", toMonth.TotalSeconds);
        if (report.NeededRows > rest.RowsThisMonth)
            return ("rowsPerMonth", toMonth.TotalSeconds);
        if (report.NeededRequests > rest.RequestsToday)
            return ("requestsPerDay", toDay.TotalSeconds);
        if (report.NeededRows > rest.RowsToday)
            return ("rowsPerDay", toDay.TotalSeconds);
        return ("", 0);
    }

    private static bool IsSameMonth(DateOnly a, DateOnly b) =>
        a.Year == b.Year && a.Month == b.Month;
}
