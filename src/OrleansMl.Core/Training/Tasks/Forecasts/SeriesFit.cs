using System.Runtime.InteropServices;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>How much of a series a version was fitted on. Versions store this layout.</summary>
/// <param name="Key">The hash of the series' key.</param>
/// <param name="End">The grid index up to which the served model was fitted.</param>
/// <param name="BacktestStart">The grid index up to which the backtest's model was fitted. The windows follow it.</param>
/// <param name="Windows">The number of windows; 0 if the backtest's sample omits the series.</param>
/// <param name="Fold">The fold of the latest window. Earlier windows alternate.</param>
[StructLayout(LayoutKind.Sequential)]
public readonly record struct SeriesFit(
    ulong Key,
    long End,
    long BacktestStart,
    int Windows,
    int Fold
);
