using OrleansMl.Core.Datasets.Profiles;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Incidents;

/// <summary>Distinguishes a change of unit from drift. Seasons move a column gradually; a new unit rescales all its values at once.</summary>
/// <remarks>
/// There are two kinds of evidence. If a column's values recur, each common conversion is undone, and the results are looked up among the known
/// values. A binomial likelihood ratio compares their match rate with that of slightly wrong factors, which match only by coincidence.
/// Otherwise, the logarithms of the magnitudes are compared, in which a factor is a shift. A large shift counts if it leaves a gap to all
/// earlier periods. A small one must also move all quantiles alike, and be near a common conversion.
/// </remarks>
internal sealed class UnitChange
{
    private const int MinDistinct = 4;
    private const int MinDistinctForMixed = 20;
    private const double LargeFactor = 7;
    private const double LargeGap = 4;
    private const double FactorTolerance = 0.03;

    // In degrees of either scale.
    private const double LargestMonthlyChange = 25;

    // The evidence, in nats, that converted values must give; there are 30 conversions to try.
    private const double MinEvidence = 12;

    // If fewer of the distinct values recur, most new values are unknown in any unit.
    private const double MinRecurring = 0.2;

    private static readonly double[] Quantiles = [0.1, 0.25, 0.5, 0.75, 0.9];

    // Factors slightly off a conversion show how often values match by coincidence.
    private static readonly double[] ControlFactors = [0.953, 0.971, 0.987, 1.013, 1.029, 1.047];

    private readonly double[] _known;
    private readonly double[] _periods = [];
    private readonly double[] _quantiles = [];
    private readonly double _level;
    private readonly int _magnitudes;
    private readonly bool _hasShownRange;
    private readonly bool _hasRecurringValues;

    /// <param name="before">The earlier values in the order of their rows, none of them missing.</param>
    /// <param name="known">Their distinct values, in ascending order.</param>
    public UnitChange(double[] before, double[] known)
    {
        _known = known;
        _hasRecurringValues =
            known.Length >= MinDistinct
            && before.CountBy(value => value).Count(each => each.Value > 1)
                >= MinRecurring * known.Length;
        var logs = Logs(before);
        // A column that is mostly 0, such as rainfall, has not shown its range yet.
        _hasShownRange = known.Length >= MinDistinctForMixed && logs.Length >= 0.75 * before.Length;
        if (logs.Distinct().Count() < MinDistinct)
            return;

        _magnitudes = logs.Length;
        _level = logs.Average();
        _periods = [.. TimeOrder.SplitIntoPeriods(logs).Select(period => period.Average())];
        _quantiles = QuantilesOf(logs);
    }

    /// <summary>Returns the temperature conversion that closes a jump between the means of two blocks, or null.</summary>
    public static UnitConversion? FindTemperature(double level, double recent) =>
        UnitConversion
            .Common.Where(each =>
                each.Offset != 0
                && Math.Abs(each.Revert(level) - recent) < Math.Abs(level - recent) / 2
                && Math.Abs(level - recent) > LargestMonthlyChange
            )
            .Cast<UnitConversion?>()
            .FirstOrDefault();

    /// <summary>Returns the conversion that explains a block's values, or null.</summary>
    /// <param name="earlier">The history's blocks of the same size. Short ones vary more than its periods.</param>
    /// <param name="needsLargeFactor">Whether the block is too brief to tell a small factor from the weather or the time of day.</param>
    public UnitConversion? Find(
        double[] now,
        BlockSummary block,
        BlockSummary previous,
        IReadOnlyList<BlockSummary> earlier,
        bool needsLargeFactor
    )
    {
        if (FindByValues(now) is { } exact)
            return exact;

        var isNew =
            earlier.All(each => each.Level < block.Level)
            || earlier.All(each => each.Level > block.Level);
        return isNew
            ? FindByScale(Logs(now), block.Level - previous.Level, needsLargeFactor)
            : null;
    }

    /// <summary>Returns the fraction of the values that are far above all earlier ones, and their factor; null if there are hardly any.</summary>
    public (double Fraction, double Factor)? FindMixed(double[] now)
    {
        var limit = 10 * Math.Max(-_known[0], _known[^1]);
        var far = Array.FindAll(now, value => Math.Abs(value) > limit);
        return _hasShownRange && far.Length >= 0.02 * now.Length && far.Distinct().Count() >= 3
            ? ((double)far.Length / now.Length, Math.Exp(Logs(far).Average() - _level))
            : null;
    }

    private static double[] Logs(double[] values) =>
        [.. values.Where(value => value != 0).Select(value => Math.Log(Math.Abs(value)))];

    /// <summary>Compares the logarithms of magnitudes, in which a factor is a shift.</summary>
    /// <param name="step">The shift since the previous block.</param>
    private UnitConversion? FindByScale(double[] now, double step, bool needsLargeFactor)
    {
        if (_periods.Length == 0 || now.Distinct().Count() < MinDistinct)
            return null;

        var level = now.Average();
        var shift = level - _level;
        var gap = Math.Max(level - _periods.Max(), _periods.Min() - level);

        // A trend has already brought the most recent rows near the new level.
        if (Math.Abs(step) < Math.Abs(shift) / 2)
            return null;

        var here = QuantilesOf(now);
        var width = here[^1] - here[0];
        var widthBefore = _quantiles[^1] - _quantiles[0];
        var nearest = UnitConversion
            .Common.Where(each => each.Offset == 0)
            .MinBy(each => Math.Abs(Math.Log(each.Factor) - shift));
        var error = Math.Abs(Math.Log(nearest.Factor) - shift);
        if (
            Math.Abs(shift) >= Math.Log(LargeFactor)
            && gap >= Math.Log(LargeGap)
            && width >= widthBefore / 3
        )
            return error < 0.2 ? nearest : new UnitConversion(Math.Exp(shift));

        // A small factor must stand out from the earlier variation, keep the shape, and be that of a common conversion.
        var noise = widthBefore / Math.Sqrt(Math.Min(now.Length, _magnitudes));
        var keepsShape = here.Zip(_quantiles)
            .All(pair =>
                Math.Abs(pair.First - pair.Second - shift) < Math.Abs(shift) / 4 + (2 * noise)
            );
        if (
            needsLargeFactor
            || gap < 2 * Math.Max(_periods.Max() - _periods.Min(), noise)
            || !keepsShape
        )
            return null;
        return error < FactorTolerance + noise ? nearest : null;
    }

    /// <summary>Uses columns that take recurring values, such as route lengths or sensor steps: the new values are unknown, but convert back to known ones.</summary>
    public UnitConversion? FindByValues(double[] now)
    {
        // The search takes some 200 lookups per value.
        if (!_hasRecurringValues)
            return null;

        var known = _known;
        double[] values = [.. now.Where(value => value != 0).Distinct()];
        if (values.Count(value => IsNear(known, value, 0)) > 0.3 * values.Length)
            return null;

        var rounding = RoundingOf(values);
        var best = UnitConversion
            .Common.Select(each =>
                (Conversion: each, Evidence: Evidence(each, values, rounding, known))
            )
            .MaxBy(each => each.Evidence);
        return best.Evidence >= MinEvidence ? best.Conversion : null;
    }

    /// <summary>Returns the log-likelihood ratio of the values' matches against coincidence.</summary>
    private static double Evidence(
        UnitConversion conversion,
        double[] values,
        double rounding,
        double[] known
    )
    {
        // Converters round their factors, too: 1.61 for 1.609344.
        double Tolerance(double value) => (rounding / conversion.Factor) + (5e-4 * Math.Abs(value));

        double[] inRange =
        [
            .. values
                .Select(conversion.Revert)
                .Where(value =>
                    value + Tolerance(value) >= known[0] && value - Tolerance(value) <= known[^1]
                ),
        ];
        int Matches(double detuning) =>
            inRange.Count(value => IsNear(known, value * detuning, Tolerance(value)));

        if (inRange.Length < Math.Max(MinDistinct, values.Length / 5))
            return 0;
        var matched = (Matches(1) + 0.5) / (inRange.Length + 1);
        var coincidence =
            (ControlFactors.Sum(Matches) + 1.0) / ((ControlFactors.Length * inRange.Length) + 2);
        if (matched < Math.Max(0.6, 1.5 * coincidence))
            return 0;

        return inRange.Length
            * (
                (matched * Math.Log(matched / coincidence))
                + ((1 - matched) * Math.Log((1 - matched) / (1 - coincidence)))
            );
    }

    /// <summary>Returns half a unit of the last decimal place that the values use.</summary>
    private static double RoundingOf(double[] values)
    {
        for (var decimals = 0; decimals <= 6; decimals++)
        {
            // Live values have passed through 32-bit floats.
            if (
                Array.TrueForAll(values, value =>
                    (float)Math.Round(value, decimals) == (float)value
                )
            )
                return 0.5 * Math.Pow(10, -decimals);
        }
        return 0;
    }

    private static bool IsNear(double[] sorted, double value, double tolerance) =>
        OrderStatistics.CountAtMost(sorted, value + tolerance)
        > OrderStatistics.CountAtMost(sorted, Math.BitDecrement(value - tolerance));

    private static double[] QuantilesOf(double[] values) =>
        [.. Quantiles.Select(level => OrderStatistics.Quantile(values, level))];
}
