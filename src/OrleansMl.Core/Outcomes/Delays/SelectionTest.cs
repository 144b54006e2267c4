namespace OrleansMl.Core.Outcomes.Delays;

/// <summary>Decides whether the outcomes that have arrived for a period are a selection.</summary>
/// <remarks>
/// Outcomes whose mean differs from that of their predictions have two explanations. After a <em>drift</em> with random reporting, the
/// reported cases have the same served scores as the open ones. Under a <em>selection</em> by outcome, the level is as predicted, and
/// the reported cases' scores differ by the shift times the slope of the score on the label. A selection by the label leaves that slope
/// as it is (Little's pattern-mixture model). The likelihood ratio of the two is added to prior odds, which favor a drift only if the
/// shift is small. A model without signal gives no evidence, so its large shifts count as selections.
/// </remarks>
internal static class SelectionTest
{
    // A shift of fewer standard errors than the second needs the support of the scores.
    private const double MinStandardErrors = 2;
    private const double ClearStandardErrors = 3.3;

    // Shifts are fractions of the labels' standard deviation, or of their mean if that is smaller.
    private const double MinShift = 0.05;

    // The prior log odds of a drift fall from these values at no shift, to the least at the given shift.
    private const double Odds = 2;
    private const double SuspectShift = 0.5;
    private const double UsualOdds = 4;
    private const double UsualSuspectShift = 1.5;
    private const double LeastOdds = -2;

    /// <param name="isUsual">Whether earlier periods were as complete at this age, and no selections.</param>
    public static bool IsSelection(
        ArraySegment<Observation> period,
        LabelStrata strata,
        bool isUsual
    )
    {
        var arrived = period.Where(each => !each.IsOpen).ToList();
        return arrived.Count > 0
            && arrived.Count < period.Count
            && strata.Measures.Any(measure => IsSelection(period, arrived, measure, isUsual));
    }

    private static bool IsSelection(
        ArraySegment<Observation> period,
        List<Observation> arrived,
        LabelMeasure measure,
        bool isUsual
    )
    {
        var level = period.Average(measure.Expected);
        var reported = arrived.Average(measure.Actual);
        var error = arrived.Average(measure.Error);
        var squares = arrived.Average(each => Math.Pow(measure.Error(each), 2));
        if (measure.Class is not null)
            squares = Math.Max(squares, arrived.Select(measure.Expected).Average(p => p * (1 - p)));
        var standardErrors = Math.Abs(error) / Math.Sqrt(squares / arrived.Count);
        if (!(standardErrors > MinStandardErrors))
            return false;

        var scores = period.Average(each => Math.Pow(measure.Expected(each) - level, 2));
        var deviation = Math.Sqrt(measure.Class is null ? scores + squares : level * (1 - level));
        var scale = Math.Min(deviation, FindSize(period, measure, level));

        // The open cases can make up for only so much.
        var open = 1 - ((double)arrived.Count / period.Count);
        var reach =
            open
            * (
                measure.Class is null ? 4 * deviation
                : error > 0 ? reported
                : 1 - reported
            );
        var shift = Math.Min(Math.Abs(error), reach) / scale;
        if (!(shift > MinShift))
            return false;

        // A selection has been there from the period's start, whereas a drift begins at some time.
        var early = arrived.Take((arrived.Count + 1) / 2).Average(measure.Error) / error;
        var prior =
            isUsual || early < 1.0 / 3
                ? UsualOdds - ((UsualOdds - LeastOdds) * shift / UsualSuspectShift)
                : Odds - ((Odds - LeastOdds) * shift / SuspectShift);

        var observed = arrived.Average(measure.Expected) - level;
        var selected = FindSlope(arrived, measure, reported) * (reported - level);
        if (double.IsNaN(selected))
            selected = observed;
        var variance = scores * open / arrived.Count;
        var evidence = variance > 0 ? selected * (selected - (2 * observed)) / (2 * variance) : 0;
        var chance = standardErrors < ClearStandardErrors ? UsualOdds - LeastOdds : 0;
        return Math.Max(prior, LeastOdds) + chance + evidence < 0;
    }

    private static double FindSize(
        ArraySegment<Observation> period,
        LabelMeasure measure,
        double level
    ) =>
        measure.Class is not null ? Math.Min(level, 1 - level)
        : period.All(each => measure.Expected(each) > 0) ? level
        : double.PositiveInfinity;

    /// <summary>Returns the slope of the served score on the label, less its uncertainty; NaN if all labels are equal.</summary>
    private static double FindSlope(
        List<Observation> arrived,
        LabelMeasure measure,
        double reported
    )
    {
        var score = arrived.Average(measure.Expected);
        var labels = arrived.Sum(each => Math.Pow(measure.Actual(each) - reported, 2));
        var slope =
            arrived.Sum(each =>
                (measure.Actual(each) - reported) * (measure.Expected(each) - score)
            ) / labels;
        var noise = Math.Sqrt(
            arrived.Average(each => Math.Pow(measure.Expected(each) - score, 2)) / labels
        );
        return Math.CopySign(Math.Max(0, Math.Abs(slope) - noise), slope);
    }
}
