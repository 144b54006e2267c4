using System.Globalization;

namespace OrleansMl.Core.Charts;

/// <summary>A chart axis that maps values to coordinates, with ticks at round values.</summary>
public sealed class ChartScale
{
    private readonly double _from;
    private readonly double _to;
    private readonly double _low;
    private readonly double _high;

    /// <param name="values">The values to cover. Non-finite ones are ignored.</param>
    /// <param name="from">The coordinate of the lowest value.</param>
    /// <param name="to">The coordinate of the highest value.</param>
    /// <param name="marks">The approximate number of ticks.</param>
    /// <param name="range">The values that are possible, which the axis does not exceed. It has no effect if a value lies outside it.</param>
    public ChartScale(
        IEnumerable<double> values,
        double from,
        double to,
        int marks,
        (double Min, double Max)? range = null
    )
    {
        _from = from;
        _to = to;
        var low = double.PositiveInfinity;
        var high = double.NegativeInfinity;
        foreach (var value in values.Where(double.IsFinite))
        {
            low = Math.Min(low, value);
            high = Math.Max(high, value);
        }
        if (low > high)
        {
            low = 0;
            high = 1;
        }
        var (min, max) =
            range is { } possible && low >= possible.Min && high <= possible.Max
                ? possible
                : (double.NegativeInfinity, double.PositiveInfinity);

        // Center a flat curve.
        if (high - low <= Math.Abs(low) * 1e-12)
        {
            var around = low == 0 ? 1 : Math.Abs(low) * 0.1;
            low = Math.Max(min, low - around);
            high = Math.Min(max, high + around);
        }
        Step = Round((high - low) / marks);
        var first = Math.Floor(low / Step) * Step;
        var last = Math.Ceiling(high / Step) * Step;
        _low = Math.Max(min, first);
        _high = Math.Min(max, last);
        var count = (int)Math.Round((last - first) / Step);
        Marks =
        [
            .. Enumerable
                .Range(0, count + 1)
                .Select(at => Math.Clamp(first + (at * Step), min, max))
                .DistinctBy(mark => Math.Round(mark / Step, 6)),
        ];
    }

    /// <summary>The tick spacing: 1, 2 or 5 times a power of ten.</summary>
    public double Step { get; }

    /// <summary>The tick values, ascending.</summary>
    public IReadOnlyList<double> Marks { get; }

    /// <summary>Maps a value to its coordinate.</summary>
    public double ToCoordinate(double value) =>
        _from + ((value - _low) / (_high - _low) * (_to - _from));

    /// <summary>Formats a tick label.</summary>
    public string Label(double mark)
    {
        var rounded = Math.Abs(mark) < Step / 1e6 ? 0 : mark;
        var digits = Math.Max(0, -(int)Math.Floor(Math.Log10(Step)));

        // Abbreviations would give neighboring marks of a narrow axis the same text.
        var isNarrow = Step < Math.Abs(rounded) / 100;
        if (isNarrow && Math.Abs(rounded) < 1e15 && digits <= 15)
            return rounded.ToString($"F{digits}", CultureInfo.InvariantCulture);
        if (Math.Abs(rounded) is >= 1e6 and < 1e9)
            return (rounded / 1e6).ToString("0.##", CultureInfo.InvariantCulture) + "M";
        if (rounded != 0 && (Math.Abs(rounded) >= 1e6 || Step < 1e-4))
            return rounded.ToString("0.##e+0", CultureInfo.InvariantCulture);
        if (Math.Abs(rounded) >= 10_000)
            return (rounded / 1000).ToString("0.#", CultureInfo.InvariantCulture) + "k";
        return rounded.ToString(Step < 1e-4 ? "0" : $"F{digits}", CultureInfo.InvariantCulture);
    }

    private static double Round(double step)
    {
        var power = Math.Pow(10, Math.Floor(Math.Log10(step)));
        return (step / power) switch
        {
            <= 1.0000001 => power,
            <= 2.0000001 => 2 * power,
            <= 5.0000001 => 5 * power,
            _ => 10 * power,
        };
    }
}
