namespace OrleansMl.Core.Training.Tasks.Forecasts.Calendars;

/// <summary>Finds a first or last step that the rows cover only in part, so that its sum would look like a collapse.</summary>
internal static class PartialSteps
{
    private const int MinCompared = 2;
    private const int MaxCompared = 60;

    /// <summary>A step is complete if this fraction of the others have rows as close to their edge. Saturdays may close early.</summary>
    private const double UsualQuantile = 0.9;

    private const double SlackFraction = 0.05;
    private const long MaxSlack = 12 * TimeGrid.Hour;

    /// <summary>Returns the index of the outermost step if it is partial; otherwise null.</summary>
    /// <param name="times">The times, from the edge inward.</param>
    /// <param name="isEnd">Whether the edge is the end.</param>
    /// <param name="mustBeRegular">Whether the other steps must all be covered alike, because the times may be those of a slow item.</param>
    public static long? Find(
        IEnumerable<long> times,
        TimeGrid grid,
        bool isEnd,
        bool mustBeRegular = false
    )
    {
        var steps = times
            .Where(time => grid.IndexOf(time) is not null)
            .DistinctBy(grid.IndexOf)
            .Take(MaxCompared)
            .Select(Measure)
            .ToList();
        if (steps.Count <= (mustBeRegular ? StrayRows.MinValues : MinCompared))
            return null;

        // A single reading per step covers it, on whichever day it was taken.
        if (
            times.Distinct().Take(steps.Count).Select(grid.IndexOf).Distinct().Count()
            == steps.Count
        )
            return null;

        var slack = Math.Min(MaxSlack, SlackFraction * grid.Length());
        long[] empty = [.. steps.Skip(1).Select(step => step.Empty).Order()];
        long[] covered = [.. steps.Skip(1).Select(step => step.Covered).Order()];
        if (mustBeRegular && empty[^1] - empty[0] > 2 * SlackFraction * grid.Length())
            return null;

        // Months differ in length, so neither measure suffices alone.
        return
            steps[0].Empty > empty[(int)(UsualQuantile * empty.Length)] + slack
            && steps[0].Covered < covered[^1] - slack
            ? steps[0].Index
            : null;

        (long Index, long Empty, long Covered) Measure(long time)
        {
            var index = grid.IndexOf(time)!.Value;
            var before = time - grid.TimeOf(index);
            var after = grid.TimeOf(index + 1) - time;
            return isEnd ? (index, after, before) : (index, before, after);
        }
    }
}
