namespace OrleansMl.Core.Comparisons.Forecasts;

/// <summary>Where a comparison gets a version's forecast of a value.</summary>
internal enum ForecastSource
{
    /// <summary>Nowhere, because the series is too short before the origin.</summary>
    None = 0,

    /// <summary>From the served model, which was fitted on the value.</summary>
    InSample = 1,

    /// <summary>From the served model, which was not fitted on the value.</summary>
    Served = 2,

    /// <summary>From the backtest's model.</summary>
    Backtest = 3,

    /// <summary>From the stored forecasts of the latest backtest window.</summary>
    Stored = 4,
}
