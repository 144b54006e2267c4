namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>A method that a forecast may combine. The values are positions in its weights.</summary>
public enum ForecastMethod
{
    /// <summary>Repeats the value of one season earlier.</summary>
    SeasonalNaive,

    /// <summary>Exponential smoothing with recent seasonal indices and an optional damped trend.</summary>
    ExponentialSmoothing,

    /// <summary>The Theta method (Assimakopoulos and Nikolopoulos 2000).</summary>
    Theta,

    /// <summary>Trees that predict the deviation from a series' recent level.</summary>
    Trees,

    /// <summary>Trees that predict the change since one season earlier.</summary>
    TreesOnDifferences,

    /// <summary>Exponential smoothing of the level, a damped trend and the season.</summary>
    HoltWinters,

    /// <summary>Seasonal ARIMA models, which continue a trend.</summary>
    Arima,

    /// <summary>A stationary model, which returns to the series' seasonal mean.</summary>
    Arma,
}
