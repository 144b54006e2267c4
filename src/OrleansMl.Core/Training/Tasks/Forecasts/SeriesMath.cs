namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>Means over values with gaps. Each is NaN if no value defines it.</summary>
internal static class SeriesMath
{
    /// <summary>The fraction by which rounding or a routine restatement may change a value.</summary>
    private const double Tolerance = 0.1;

    private const int MinLaunchedValues = 8;

    /// <summary>Returns whether two values of the same series and time clearly differ.</summary>
    public static bool Contradict(double one, double other) =>
        Math.Abs(one - other) > Tolerance * Math.Max(Math.Abs(one), Math.Abs(other));

    public static double Mean(ReadOnlySpan<double> values) =>
        MeanOf(values, center: 0, isDistance: false);

    public static double MeanDistance(ReadOnlySpan<double> values, double center) =>
        MeanOf(values, center, isDistance: true);

    /// <summary>Returns the mean absolute value of those that are not 0; 0 if all are.</summary>
    public static double MeanSize(double[] values) =>
        values.Select(Math.Abs).Where(size => size > 0).DefaultIfEmpty().Average();

    /// <summary>Returns the mean absolute difference between values that are <paramref name="lag"/> steps apart.</summary>
    public static double MeanChange(ReadOnlySpan<double> values, int lag)
    {
        var sum = 0.0;
        var count = 0;
        for (var i = lag; i < values.Length; i++)
        {
            var change = Math.Abs(values[i] - values[i - lag]);
            if (!double.IsNaN(change))
            {
                sum = sum + change;
                count = count + 1;
            }
        }
        return sum / count;
    }

    /// <summary>Returns the smallest and the largest value.</summary>
    public static (double Min, double Max) Range(ReadOnlySpan<double> values)
    {
        var min = double.NaN;
        var max = double.NaN;
        foreach (var value in values)
        {
            min = double.MinNumber(min, value);
            max = double.MaxNumber(max, value);
        }
        return (min, max);
    }

    /// <summary>Returns whether over a third of the values are 0. Zeros before the first other value precede a launch, and do not count.</summary>
    public static bool IsIntermittent(ReadOnlySpan<double> values)
    {
        var launched = values.TrimStart(0.0);
        if (launched.Length >= MinLaunchedValues)
            values = launched;
        return 3L * values.Count(0.0) > values.Length - values.Count(double.NaN);
    }

    /// <summary>Returns the position of the last value that is not a gap; -1 if there is none.</summary>
    public static int LastObserved(ReadOnlySpan<double> values)
    {
        var last = values.Length - 1;
        while (last >= 0 && double.IsNaN(values[last]))
            last--;
        return last;
    }

    private static double MeanOf(ReadOnlySpan<double> values, double center, bool isDistance)
    {
        var sum = 0.0;
        var count = 0;
        foreach (var value in values)
        {
            if (!double.IsNaN(value))
            {
                sum = sum + (isDistance ? Math.Abs(value - center) : value);
                count = count + 1;
            }
        }
        return sum / count;
    }
}
