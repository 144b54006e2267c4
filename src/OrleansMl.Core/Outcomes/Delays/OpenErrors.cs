namespace OrleansMl.Core.Outcomes.Delays;

/// <summary>Learns from a regression's mature cases which error a prediction has if it is still open at some age.</summary>
/// <remarks>
/// A mature case shows its error, and at which ages it was open. So an open prediction is expected to have the mean error of the similar
/// mature predictions that were open at its age. This assumes no distribution of the errors: a wrong one biases the implied labels, the
/// next version learns that bias, and its predictions imply a larger one. Delays that depend only on the inputs imply no error.
/// </remarks>
internal sealed class OpenErrors
{
    // A bias of the mature cases lasts under a trend, but the model has learned a part of it since. A higher fraction makes it oscillate.
    private const double MaxLastingBias = 0.6;
    private const int BiasPeriodsPerWindow = 6;

    // The errors change with the versions, so only this many recent ones count, or as many as there are young cases.
    private const int MinRecentErrors = 1_000;

    // How far, in standard deviations of the errors, they also describe the predictions beyond the mature ones.
    private const double Reach = 0.25;

    private static readonly LabelMeasure Number = new(null);

    private readonly DelayCurve _curve;
    private readonly ILookup<int, Observation> _timed;
    private readonly double _lastingBias;
    private readonly double _lowest;
    private readonly double _highest;

    private OpenErrors(DelayCurve curve, IEnumerable<Observation> mature, double lastingBias)
    {
        _curve = curve;
        _lastingBias = lastingBias;
        List<Observation> timed = [.. mature.Where(each => each.HasDelay)];
        _timed = timed.ToLookup(each => RangeOf(curve.Strata, each));
        var reach = Reach * Math.Sqrt(timed.Average(each => Math.Pow(Number.Error(each), 2)));
        _lowest = timed.Min(Number.Expected) - reach;
        _highest = timed.Max(Number.Expected) + reach;
    }

    /// <summary>Returns null if the cases are too few.</summary>
    /// <param name="mature">Served predictions, oldest first, whose open ones are missing at random.</param>
    /// <param name="young">The number of young cases.</param>
    public static OpenErrors? Of(IReadOnlyList<Observation> mature, int young)
    {
        var window = Math.Max(MinRecentErrors, young);
        List<Observation> recent = [.. mature.TakeLast(window)];
        var ranges = new LabelStrata { Bounds = ErrorTable.FindBounds(recent) };
        return DelayCurve.Of(recent, ranges, each => RangeOf(ranges, each)) is { } curve
            ? new(curve, recent, MaxLastingBias * FindSteadiness(mature, window))
            : null;
    }

    /// <summary>Returns the errors of a young period's open predictions.</summary>
    /// <param name="silence">The seconds since any outcome of the model arrived.</param>
    /// <returns>Null if most of its predictions are unlike the mature ones, or far more of them are open.</returns>
    public ErrorTable? Fit(IReadOnlyList<Observation> period, double silence)
    {
        if (
            period
                .Select(Number.Expected)
                .Count(predicted => predicted < _lowest || predicted > _highest)
            > period.Count / 2
        )
            return null;

        var ranges = _curve.Strata;
        var counts = new double[ranges.Count];
        var arrived = new double[ranges.Count];
        foreach (var each in period)
        {
            counts[RangeOf(ranges, each)]++;
            arrived[RangeOf(ranges, each)] += each.IsOpen ? 0 : 1;
        }

        return _curve.FindPoint(period, arrived, counts, silence) is { } point
            ? new(ranges.Bounds, [.. counts.Select((_, range) => ErrorAt(point, range))])
            : null;
    }

    /// <summary>Returns 1 if all periods had the same bias, as under a trend, and about 0 if its sign changed, as with seasons or noise.</summary>
    private static double FindSteadiness(IReadOnlyList<Observation> mature, int window)
    {
        List<double> errors = [.. mature.Where(each => !each.IsOpen).Select(Number.Error)];
        var periods = Math.Max(2, BiasPeriodsPerWindow * errors.Count / window);
        List<double> biases =
        [
            .. errors
                .Index()
                .GroupBy(each => (long)each.Index * periods / errors.Count, each => each.Item)
                .Select(period => period.Average()),
        ];
        var squares = biases.Average(bias => bias * bias);
        return squares > 0 ? Math.Pow(biases.Average(), 2) / squares : 0;
    }

    private static int RangeOf(LabelStrata ranges, Observation each) =>
        ranges.IndexOf(Number.Expected(each));

    private double ErrorAt(int point, int range)
    {
        List<Observation> timed = [.. _timed[range]];
        if (timed.Count == 0)
            return 0;

        var bias = timed.Average(Number.Error);
        var late = timed.FindAll(each => point == 0 || each.Delay > _curve.Ages[point]);

        // Outcomes that never arrive have the usual error. One more such case keeps a lone late one from deciding.
        var never = _curve.Unarrived[^1][range];
        var open = late.Count + (timed.Count * never / (1 - never)) + 1;
        return (late.Sum(each => Number.Error(each) - bias) / open) + (_lastingBias * bias);
    }
}
