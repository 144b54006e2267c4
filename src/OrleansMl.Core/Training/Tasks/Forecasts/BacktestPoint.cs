using System.Runtime.InteropServices;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>A backtest's forecast.</summary>
/// <param name="Index">The grid index of the forecast value.</param>
[StructLayout(LayoutKind.Sequential)]
public readonly record struct BacktestPoint(long Index, double Forecast);
