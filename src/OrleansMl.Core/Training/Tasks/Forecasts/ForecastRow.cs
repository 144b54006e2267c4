namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>A value to forecast.</summary>
/// <param name="Key">The series' key.</param>
/// <param name="Origin">The grid index of the last value that the forecast may read.</param>
/// <param name="Step">The steps from the origin to the value, from 1.</param>
public readonly record struct ForecastRow(string Key, long Origin, int Step)
{
    /// <summary>The grid index of the value.</summary>
    public long Index => Origin + Step;

    /// <summary>Names the row's window, whose errors depend on each other, without revealing the series.</summary>
    public string NameWindow(TimeGrid grid) =>
        $"{SeriesTable.HashOf(Key):x16}/{grid.TimeOf(Origin):x}";

    /// <summary>Returns the part of a window's name that stands for its series.</summary>
    internal static string? SeriesOf(string? window) => window?.Split('/')[0];
}
