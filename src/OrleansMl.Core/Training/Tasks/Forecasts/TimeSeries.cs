namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>One series on its grid.</summary>
/// <param name="Key">The values of the series columns; see <see cref="SeriesTable.KeyOf"/>.</param>
/// <param name="First">The grid index of the first value.</param>
/// <param name="Values">One value per step, NaN in a gap. The first is never NaN.</param>
public sealed record TimeSeries(string Key, long First, double[] Values)
{
    /// <summary>The grid index of the last value.</summary>
    public long Last => First + Values.Length - 1;

    /// <summary>For training and evaluation, the dataset row of each step; empty when serving.</summary>
    public RowPlace[] Rows { get; init; } = [];

    /// <summary>The values of <see cref="ForecastPlan.Known"/> for the last steps, step by step; empty if the history has none.</summary>
    public float[] Known { get; init; } = [];

    /// <summary>Returns a known column's value at a position; NaN if the history lacks it.</summary>
    internal float KnownAt(ForecastPlan plan, int position, int column) =>
        Known.Length - ((Values.Length - position) * plan.Known!.Count) is >= 0 and var row
            ? Known[row + column]
            : float.NaN;

    /// <summary>Returns the values up to a grid index, which may lie after the last one.</summary>
    public ReadOnlyMemory<double> Until(long origin)
    {
        var length = (int)(origin - First + 1);
        return length <= Values.Length
            ? Values.AsMemory(0, length)
            : (double[])[.. Values, .. Enumerable.Repeat(double.NaN, length - Values.Length)];
    }
}
