using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Leakage;

namespace OrleansMl.Core.Outcomes.Delays;

/// <summary>What the arrival times of cases, oldest first, show.</summary>
internal static class ArrivalTimes
{
    private const int MinOutcomes = 30;
    private const int OldestOneIn = 5;

    // Of each stratum, because 2% of all outcomes may be half of a rare class.
    private const double ArrivedAtHorizon = 0.98;

    private const double Margin = 1.1;
    private const double MinStandardErrors = 3.5;
    private const double MinCorrelation = 0.1;

    // Independence is shown only if the correlation cannot be larger, and each class has had so many outcomes.
    private const double MaxUnshownCorrelation = 0.25;
    private const int MinOfClass = 10;

    /// <summary>Returns the age in seconds by which nearly all outcomes of the oldest cases arrived; null if too few have.</summary>
    /// <returns>The age, and whether these cases have been watched for long enough after it to believe it.</returns>
    public static (double Age, bool IsEstablished)? FindHorizon(
        Observation[] cases,
        LabelStrata strata
    )
    {
        var timed = Array.FindAll(cases, each => each.HasDelay);
        if (timed.Length < MinOutcomes)
            return null;

        var cutoff = Math.Min(timed[MinOutcomes - 1].Age, cases[cases.Length / OldestOneIn].Age);
        var horizon = FindLongest(cutoff);
        if (horizon < cutoff)
            horizon = Math.Max(horizon, FindLongest(horizon));

        // Outcomes often come in batches, and the time since the last one shows nothing.
        var silence = timed.Min(each => each.Age - each.Delay);
        var isComplete = cases
            .Where(each => each.Age >= cutoff)
            .All(each => each is { IsOpen: false, Served: not null });
        return (horizon, isComplete || cutoff - silence > Margin * horizon);

        double FindLongest(double minAge) =>
            timed
                .Where(each => each.Age >= minAge)
                .GroupBy(each => strata.IndexOf(each.Label!.Value), each => each.Delay)
                .Max(delays => OrderStatistics.Quantile([.. delays], ArrivedAtHorizon));
    }

    /// <summary>
    /// Checks whether an outcome's delay depends on its value. Neighboring cases have the same age and the same level, so neither a drift
    /// nor the outcomes that have yet to arrive can imitate a correlation between the differences of their delays and of their errors.
    /// Delays count by their ranks, because a few long ones would hide what the shortest have in common, and those arrive first.
    /// </summary>
    /// <returns>Null if the cases show neither, as when a rare class has had few outcomes.</returns>
    public static bool? AreDependent(Observation[] cases, LabelStrata strata)
    {
        var timed = Array.FindAll(cases, each => each.HasDelay);
        if (timed.Length < MinOutcomes)
            return null;

        var ranks = RankStatistics.Ranks(
            Array.ConvertAll(timed, each => each.Delay),
            Enumerable.Range(0, timed.Length)
        );
        var delays = Differences(ranks, isBounded: true);
        List<bool?> ofErrors = [.. strata.Measures.Select(each => Correlate(each, each.Error))];
        if (ofErrors.Contains(true))
            return true;

        // A good model's errors hardly show a dependence that its outcomes show clearly, and a biased model's can hide it.
        return ofErrors
            .Concat(strata.Measures.Select(each => Correlate(each, each.Actual)))
            .All(found => found is false)
            ? false
            : null;

        bool? Correlate(LabelMeasure measure, Func<Observation, double> valueOf)
        {
            var values = Differences(timed.Select(valueOf), isBounded: measure.Class is not null);
            if (measure.Class is null)
                values = Compress(values);

            double[] products = [.. delays.Zip(values, (delay, value) => delay * value)];
            var sum = Math.Abs(products.Sum());
            var noise = Math.Sqrt(Matrices.Dot(products, products));
            var perfect = Math.Sqrt(Matrices.Dot(delays, delays) * Matrices.Dot(values, values));

            // Neighbors with similar outcomes mostly have the same delay, which makes the correlation of a strong dependence small.
            if (sum > MinStandardErrors * noise)
                return sum > MinCorrelation * perfect ? true : null;
            return
                sum + noise > MaxUnshownCorrelation * perfect
                || (measure.Class is not null && timed.Sum(measure.Actual) < MinOfClass)
                ? null
                : false;
        }
    }

    /// <summary>Replaces values by their signed roots, so that a long tail does not hide the correlation of the others.</summary>
    private static double[] Compress(double[] values) =>
        Array.ConvertAll(values, value => Math.CopySign(Math.Sqrt(Math.Abs(value)), value));

    /// <summary>Returns the differences within disjoint pairs of neighbors. Unbounded values lose their extremes first.</summary>
    private static double[] Differences(IEnumerable<double> values, bool isBounded)
    {
        double[] all = [.. values];
        double[] sorted = [.. all.Order()];
        var extremes = isBounded ? 0 : all.Length / 200;
        return
        [
            .. all.Select(value => Math.Clamp(value, sorted[extremes], sorted[^(extremes + 1)]))
                .Chunk(2)
                .Select(pair => pair[^1] - pair[0]),
        ];
    }
}
