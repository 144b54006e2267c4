namespace OrleansMl.Core.Outcomes.Delays;

/// <summary>Divides cases, oldest first, into periods. They follow the traffic and not the clock, so a period can be seconds or weeks.</summary>
internal static class Periods
{
    private const int MinRows = 16;
    private const int SmallRows = 64;

    // Old cases differ little in their completeness, so a period may have this fraction of the cases after it.
    private const double Growth = 0.25;

    private const double MinDifference = 3;

    /// <summary>Splits at the longest pauses, which keeps a batch of predictions together.</summary>
    public static List<ArraySegment<Observation>> Split(ArraySegment<Observation> cases)
    {
        List<ArraySegment<Observation>> periods = [];
        Stack<(int Start, int End)> pending = new(cases.Count == 0 ? [] : [(0, cases.Count)]);
        while (pending.TryPop(out var next))
        {
            var period = cases[next.Start..next.End];
            if (
                period.Count > Math.Max(SmallRows, Growth * (cases.Count - next.End))
                && FindPause(period) is { } pause
            )
            {
                pending.Push((next.Start + pause, next.End));
                pending.Push((next.Start, next.Start + pause));
            }
            else
                periods.Add(period);
        }

        return periods;
    }

    /// <summary>Splits, and joins neighbors whose fractions of open cases do not differ significantly.</summary>
    public static List<ArraySegment<Observation>> SplitByCompleteness(
        ArraySegment<Observation> cases
    )
    {
        List<ArraySegment<Observation>> joined = [];
        var open = 0;
        foreach (var period in Split(cases))
        {
            var added = period.Count(each => each.IsOpen);
            if (
                joined is [.., var last]
                && Math.Abs(CompareOpen(open, last.Count, added, period.Count)) < MinDifference
            )
            {
                joined[^1] = new(last.Array!, last.Offset, last.Count + period.Count);
                open += added;
            }
            else
            {
                joined.Add(period);
                open = added;
            }
        }

        return joined;
    }

    /// <summary>Returns by how many standard errors the later cases are more often open than the earlier ones.</summary>
    public static double CompareOpen(double earlierOpen, int earlier, double laterOpen, int later)
    {
        var pooled = (earlierOpen + laterOpen) / (earlier + later);
        var variance = pooled * (1 - pooled) * ((1.0 / earlier) + (1.0 / later));
        return variance > 0
            ? ((laterOpen / later) - (earlierOpen / earlier)) / Math.Sqrt(variance)
            : 0;
    }

    // Among pauses of similar length, the one nearest to the middle wins.
    private static int? FindPause(ArraySegment<Observation> period)
    {
        (int? Row, double Score) best = default;
        for (var row = MinRows; row <= period.Count - MinRows; row++)
        {
            var score =
                (double)(period[row].At - period[row - 1].At).Ticks * row * (period.Count - row);
            if (score > best.Score)
                best = (row, score);
        }

        return best.Row;
    }
}
