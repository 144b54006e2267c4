namespace OrleansMl.Core.Outcomes.Delays;

/// <summary>Estimates the delays from the rows of a first table, which have no served predictions.</summary>
internal static class TableEstimate
{
    private const double MinStandardErrors = 4;
    private const int MinLabels = 5;

    // In standard deviations of the labels. A smaller difference does less harm than losing the newest rows.
    private const double MinShift = 0.3;

    // The oldest rows are the reference, so they always count as mature.
    private const int OldestOneIn = 4;

    /// <param name="cases">Oldest first, and at least one.</param>
    public static OutcomeDelays Of(Observation[] cases, DateTimeOffset now, DelaySettings settings)
    {
        var strata = LabelStrata.Of(cases, settings.IsClassifier);
        var timed = ArrivalTimes.FindHorizon(cases, strata);
        var awaitsDefault = settings.HasDefault && cases.Any(each => each.IsOpen);
        var found = awaitsDefault
            ? settings.Wait!.Value.TotalSeconds
            : timed?.Age ?? FindLackOfLabels(cases);
        if (found is not { } horizon)
            return new();

        var maxAge = Math.Min(horizon, cases[cases.Length / OldestOneIn].Age);
        var mature = Array.FindAll(cases, each => each.Age >= maxAge);

        // Only arrival times can show independence.
        var shown =
            awaitsDefault ? true
            : timed is not null ? ArrivalTimes.AreDependent(cases, strata)
            : strata.Measures.Any(measure => Differ(mature, cases[mature.Length..], measure)) ? true
            : null;
        var isDependent = shown is true;
        return new()
        {
            MatureBefore = isDependent
                ? now.AddSeconds(-maxAge).AddTicks(1)
                : DateTimeOffset.MaxValue,
            MatureAge = TimeSpan.FromSeconds(horizon),
            HasDependentDelays = shown is not false,
            IsAssumed = shown is null,
            Curve = isDependent && settings.IsClassifier ? DelayCurve.OfClasses(mature) : null,
        };
    }

    /// <summary>
    /// Returns the age below which rows lack more labels than older ones; null if none do. The clearest such change is found repeatedly
    /// among the remaining rows (binary segmentation), which also follows a gradual one.
    /// </summary>
    private static double? FindLackOfLabels(Observation[] cases)
    {
        var open = new int[cases.Length + 1];
        for (var row = 0; row < cases.Length; row++)
            open[row + 1] = open[row] + (cases[row].IsOpen ? 1 : 0);

        var end = cases.Length;
        while (true)
        {
            (int Row, double Evidence) best = (end, MinStandardErrors);
            for (var row = Math.Max(1, cases.Length / OldestOneIn); row < end; row++)
            {
                var evidence = Periods.CompareOpen(
                    open[row],
                    row,
                    open[end] - open[row],
                    end - row
                );
                if (
                    evidence > best.Evidence
                    && cases[row].At > cases[row - 1].At
                    && open[end] - open[row] >= MinLabels
                )
                    best = (row, evidence);
            }

            if (best.Row == end)
                return end < cases.Length ? cases[end - 1].Age : null;
            end = best.Row;
        }
    }

    private static bool Differ(Observation[] mature, Observation[] young, LabelMeasure measure)
    {
        double[] old = [.. mature.Where(each => !each.IsOpen).Select(measure.Actual)];
        double[] recent = [.. young.Where(each => !each.IsOpen).Select(measure.Actual)];
        if (old.Length < MinLabels || recent.Length == 0)
            return false;

        var mean = old.Average();
        var deviation = Math.Sqrt(old.Average(label => Math.Pow(label - mean, 2)));
        var shift = Math.Abs(recent.Average() - mean);

        // If the rare class is the late one, the young labels lack it, which is a small shift in standard deviations.
        var scale = measure.Class is null
            ? deviation
            : Math.Min(deviation, 2 * Math.Min(mean, 1 - mean));
        return shift > MinShift * scale
            && shift > 3 * deviation * Math.Sqrt((1.0 / old.Length) + (1.0 / recent.Length));
    }
}
