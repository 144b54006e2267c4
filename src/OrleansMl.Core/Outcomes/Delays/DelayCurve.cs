using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Outcomes.Delays;

/// <summary>The fraction of each stratum's outcomes that has not arrived at an age, including those that never do.</summary>
/// <param name="Strata">The classes, or the ranges of a regression's predictions.</param>
/// <param name="Ages">Ascending seconds. The first is 0, just before any outcome arrives.</param>
/// <param name="Unarrived">By age, and then by stratum.</param>
public sealed record DelayCurve(LabelStrata Strata, double[] Ages, double[][] Unarrived)
{
    private const int MinOutcomes = 50;
    private const int MaxAges = 32;
    private const double BegunFraction = 0.05;

    // How far, as a fraction, a stratum's count commonly drifts from its prediction.
    private const double Drift = 0.3;

    // How far, as a logarithm, the reports commonly run ahead of the clock or behind it, and the most that distrusting it costs.
    private const double Jitter = 0.25;
    private const int MaxClockMisfit = 6;
    private const int Sharpness = 4;

    /// <summary>Measures the curve of each class.</summary>
    /// <inheritdoc cref="Of" path="/returns"/>
    internal static DelayCurve? OfClasses(IReadOnlyList<Observation> mature)
    {
        var strata = LabelStrata.Of(mature, isClassifier: true);
        return Of(mature, strata, each => strata.IndexOf(each.Label!.Value));
    }

    /// <summary>Measures the curve of mature cases, whose open ones are missing at random.</summary>
    /// <param name="stratumOf">Returns the stratum of a case with an outcome.</param>
    /// <returns>Null if they are too few.</returns>
    internal static DelayCurve? Of(
        IReadOnlyList<Observation> mature,
        LabelStrata strata,
        Func<Observation, int> stratumOf
    )
    {
        var timed = mature.Where(each => each.HasDelay).ToList();
        if (timed.Count < MinOutcomes)
            return null;

        // A table, and an earlier release, may know only the times of the default outcomes.
        var byStratum = timed.ToLookup(stratumOf, each => each.Delay);
        if (
            mature
                .Where(each => !each.IsOpen)
                .CountBy(stratumOf)
                .Any(each => byStratum[each.Key].Count() < each.Value / 2.0)
        )
            return null;

        double[] all = [.. timed.Select(each => each.Delay).Order()];
        double[][] delays =
        [
            .. Enumerable
                .Range(0, strata.Count)
                .Select(stratum =>
                    byStratum.Contains(stratum) ? [.. byStratum[stratum].Order()] : all
                ),
        ];

        // A rare class needs its own ages, or all its delays could fall between two of them.
        var sources = strata.Classes.Count > 0 ? delays : [all];
        var steps = Math.Max(2, MaxAges / sources.Length);
        double[] ages =
        [
            .. sources
                .SelectMany(sorted =>
                    Enumerable
                        .Range(0, steps + 1)
                        .Select(step => sorted[(sorted.Length - 1) * step / steps])
                )
                .Distinct()
                .Order(),
        ];
        var reported = (double)mature.Count(each => !each.IsOpen) / mature.Count;
        return new(
            strata,
            [0, .. ages],
            [
                Array.ConvertAll(delays, _ => 1.0),
                .. ages.Select(age =>
                    Array.ConvertAll(delays, sorted =>
                        Math.Round(
                            1
                                - (
                                    reported
                                    * OrderStatistics.CountAtMost(sorted, age)
                                    / sorted.Length
                                ),
                            4
                        )
                    )
                ),
            ]
        );
    }

    /// <summary>Returns the fraction of each class that has not arrived in a period, at the point of <see cref="FindPoint"/>.</summary>
    /// <inheritdoc cref="FindPoint" path="/returns"/>
    internal double[]? FitClasses(IReadOnlyList<Observation> period)
    {
        var arrived = Strata.CountArrived(period);
        var expected = Strata.CountExpected(period);
        var best = Enumerable
            .Range(0, Ages.Length)
            .SelectMany(point =>
                new[]
                {
                    (Open: Unarrived[point], Cost: MisfitOfAge(period, point)),
                    (
                        Open: Sharpen(Unarrived[point]),
                        Cost: MisfitOfAge(period, point) + MaxClockMisfit
                    ),
                }
            )
            .MinBy(each => each.Cost + MisfitOfCounts(each.Open, arrived, expected))
            .Open;
        return Explains(period, best, expected) ? best : null;
    }

    /// <summary>
    /// Returns the point of the curve that a period has reached. Reports come unevenly, and a table's clock need not be the cluster's, so
    /// this is the one that best fits both the period's age and its counts (least chi-square).
    /// </summary>
    /// <param name="arrived">The outcomes that have arrived in each stratum.</param>
    /// <param name="expected">The outcomes that each stratum should have in the end.</param>
    /// <param name="silence">The seconds since any outcome of the model arrived.</param>
    /// <returns>Null if the curve expects far fewer open cases than the period has.</returns>
    internal int? FindPoint(
        IReadOnlyList<Observation> period,
        double[] arrived,
        double[] expected,
        double silence
    )
    {
        // At the first point nothing has arrived, so a selection would pass for a fair sample there, and so would a level that has fallen
        // below the outcomes that arrive first.
        var hasBegun =
            arrived.Sum() > BegunFraction * period.Count
            || period[period.Count / 2].Age - silence >= Ages[1];
        var best = Enumerable
            .Range(0, Ages.Length)
            .Skip(hasBegun ? 1 : 0)
            .MinBy(point =>
                MisfitOfAge(period, point) + MisfitOfCounts(Unarrived[point], arrived, expected)
            );
        return Explains(period, Unarrived[best], expected) ? best : null;
    }

    private static bool Explains(
        IReadOnlyList<Observation> period,
        double[] unarrived,
        double[] expected
    ) => Matrices.Dot(expected, unarrived) >= 0.1 * period.Count(each => each.IsOpen);

    private static double MisfitOfCounts(double[] unarrived, double[] arrived, double[] expected) =>
        unarrived
            .Select(
                (open, stratum) =>
                {
                    var due = expected[stratum] * (1 - open);
                    var mean = (due + arrived[stratum]) / 2;
                    return Math.Pow(arrived[stratum] - due, 2)
                        / (1 + mean + Math.Pow(Drift * mean, 2));
                }
            )
            .Sum();

    private double MisfitOfAge(IReadOnlyList<Observation> period, int point)
    {
        var age = period[period.Count / 2].Age;
        var nearest = Math.Clamp(
            age,
            Ages[point],
            point + 1 < Ages.Length ? Ages[point + 1] : double.PositiveInfinity
        );
        return nearest == age
            ? 0
            : Math.Min(MaxClockMisfit, Math.Pow(Math.Log(nearest / age) / Jitter, 2));
    }

    // Uneven reports blur the curve, whereas one period's strata have often arrived either fully or not at all.
    private double[] Sharpen(double[] unarrived)
    {
        var reported = 1 - Unarrived[^1][0];
        return Array.ConvertAll(unarrived, open =>
            1 - (reported / (1 + Math.Pow((reported / (1 - open)) - 1, Sharpness)))
        );
    }
}
