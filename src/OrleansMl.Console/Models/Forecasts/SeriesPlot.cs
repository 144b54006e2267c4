using OrleansMl.Console.Charts;

namespace OrleansMl.Console.Models.Forecasts;

/// <summary>One series' history, backtest and forecast. Positions count the steps after its last observation.</summary>
/// <param name="Keys">The columns that identify a series, with this one's values.</param>
/// <param name="Lines">The curves around the forecast.</param>
/// <param name="Axis">The label of the horizontal axis.</param>
/// <param name="Notes">What the reader should know about the curves.</param>
public sealed record SeriesPlot(
    IReadOnlyList<(string Column, string Value)> Keys,
    IReadOnlyList<ChartSeries> Lines,
    string Axis,
    IReadOnlyList<string> Notes
)
{
    /// <summary>The forecast after a longer history.</summary>
    public IReadOnlyList<ChartSeries> Overview { get; init; } = [];

    /// <summary>Writes a position as the time column does.</summary>
    public Func<long, string>? TimeOf { get; init; }
}
