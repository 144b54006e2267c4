using OrleansMl.Core.Numerics;
using OrleansMl.Core.Outcomes;

namespace OrleansMl.Retraining.Core.Screens;

/// <summary>Finds the rows whose value of a numeric input is wrong on its own, so that the other rows of their block can be learned.</summary>
/// <remarks>
/// How far a sound value can lie outside the earlier ones depends on their tail. If the largest of n magnitudes is r times their median, a
/// Pareto tail exceeds it by the factor r² with a probability of about 4/n³. That factor is the limit, and likewise below the smallest.
/// </remarks>
internal static class FarValues
{
    private const double MinFactor = 30;

    // One such value would ruin the scale of a linear model or a network, so it is not learned even if it lasts.
    private const double AbsurdFactor = 1e6;

    // Fewer different values are no unit.
    private const int MinUnitValues = 3;

    /// <summary>Returns positions in <paramref name="added"/>.</summary>
    public static IEnumerable<(int Row, HoldReason Reason)> Find(
        string input,
        double[] earlier,
        double[] added
    )
    {
        double[] magnitudes = [.. earlier.Where(double.IsFinite).Select(Math.Abs)];
        if (magnitudes.Length == 0 || magnitudes.Max() is not (> 0 and var largest))
            return [];

        var smallest = magnitudes.Min();
        if (!added.Any(value => IsOutside(value, smallest / MinFactor, largest * MinFactor)))
            return [];

        var median = OrderStatistics.Median(magnitudes);
        var high = largest * Math.Min(AbsurdFactor, FactorOf(largest / median));
        var low = smallest == 0 ? 0 : smallest / FactorOf(median / smallest);
        var far = added
            .Select(Math.Abs)
            .Index()
            .Where(each => IsOutside(each.Item, low, high))
            .ToList();

        var lone = new HoldReason(
            "implausible_inputs",
            $"Their value of '{input}' is orders of magnitude outside all earlier ones."
        )
        {
            Inputs = [input],
        };
        var unit = new HoldReason("unit_change", $"{lone.Message} Did its unit change?")
        {
            Inputs = [input],
            IsCertain = false,
        };

        // A value that repeats is a placeholder, which the check of blocks names.
        var isUnit = far.DistinctBy(each => each.Item).Count() >= MinUnitValues;
        return from each in far
            let isLone = far.Count < MinUnitValues || each.Item > AbsurdFactor * largest
            where isLone || isUnit
            select (each.Index, isLone ? lone : unit);
    }

    private static bool IsOutside(double value, double low, double high) =>
        Math.Abs(value) > high || (value != 0 && Math.Abs(value) < low);

    private static double FactorOf(double ratio) => Math.Max(MinFactor, ratio * ratio);
}
