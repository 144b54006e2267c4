namespace OrleansMl.Core.Outcomes.Delays;

/// <summary>A mature period whose outcomes remained a selection, and the weights that restore its predicted level.</summary>
/// <param name="Before">The end of the period, exclusive.</param>
/// <param name="Weights">By stratum.</param>
public sealed record WeightedPeriod(
    DateTimeOffset From,
    DateTimeOffset Before,
    LabelStrata Strata,
    double[] Weights
)
{
    private const double MaxWeight = 20;

    // A class is absent if so many were expected, and this fraction of what the others' report rate would give has arrived.
    private const double MinExpected = 5;
    private const double AbsentFraction = 0.01;

    // The largest logarithm of the ratio between the weights of the highest and the lowest numbers.
    private const double MaxTilt = 4;

    /// <summary>Checks whether a class has not arrived at all, which no weight can make up for.</summary>
    internal static bool LacksClass(IReadOnlyList<Observation> period, LabelStrata strata)
    {
        if (strata.Classes.Count == 0)
            return false;

        var arrived = strata.CountArrived(period);
        var expected = strata.CountExpected(period);
        var reported = arrived.Sum() / period.Count;
        return arrived
            .Zip(expected)
            .Any(each =>
                each.Second >= MinExpected && each.First < AbsentFraction * reported * each.Second
            );
    }

    internal static WeightedPeriod Of(IReadOnlyList<Observation> period, bool isClassifier)
    {
        var strata = LabelStrata.Of(period, isClassifier);
        var arrived = strata.CountArrived(period);
        double[] weights = isClassifier
            ?
            [
                .. strata
                    .CountExpected(period)
                    .Zip(arrived, (expected, count) => (expected + 0.5) / (count + 0.5)),
            ]
            : Tilt(period, strata);

        // The mean is 1, unless that needs too large a weight. So the few outcomes of a period that lacks a class hardly count.
        var unit = Math.Max(
            arrived.Zip(weights).Sum(each => each.First * each.Second) / arrived.Sum(),
            weights.Max() / MaxWeight
        );
        return new(
            period[0].At,
            period[^1].At.AddTicks(1),
            strata,
            Array.ConvertAll(weights, weight => weight / unit)
        );
    }

    /// <summary>Finds, by bisection, weights that grow exponentially from range to range and give the outcomes their predicted mean.</summary>
    private static double[] Tilt(IReadOnlyList<Observation> period, LabelStrata strata)
    {
        var level = period.Average(each => each.Served!.Number ?? 0);
        var excess = new double[strata.Count];
        foreach (var number in period.Select(each => each.Label?.Number).OfType<double>())
            excess[strata.IndexOf(number)] += number - level;

        var tilt = 0.0;
        for (var step = MaxTilt / 2; step > 0.001; step /= 2)
            tilt -= step * Math.Sign(Weigh(tilt).Zip(excess).Sum(each => each.First * each.Second));
        return Weigh(tilt);

        double[] Weigh(double by) =>
            [
                .. Enumerable
                    .Range(0, strata.Count)
                    .Select(range => Math.Exp(by * range / strata.Count)),
            ];
    }
}
