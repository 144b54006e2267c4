using OrleansMl.Contracts;

namespace OrleansMl.Client.Typed.Forecasts;

/// <summary>Forecasts time series with intervals. Thread-safe; share one instance.</summary>
/// <typeparam name="TRow">Your class, which describes one series at one time.</typeparam>
public interface IForecaster<in TRow>
{
    /// <summary>Returns a forecast for each row, which names a series and a future time and holds the values that are known ahead.</summary>
    /// <exception cref="InvalidInputException">The class or a value does not match the model.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    Task<IReadOnlyList<Forecast>> ForecastAsync(
        IReadOnlyList<TRow> rows,
        CancellationToken cancellationToken = default
    );

    /// <summary>Forecasts the steps after a series' last observation, with a model that has no <see cref="ForecastOptions{TRow}.Known"/> properties.</summary>
    /// <param name="series">Any row of the series. Only the properties that identify the series are read.</param>
    /// <param name="steps">The number of steps; null for the model's horizon.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="InvalidInputException">The class or a value does not match the model.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    Task<IReadOnlyList<Forecast>> ForecastNextAsync(
        TRow series,
        int? steps = null,
        CancellationToken cancellationToken = default
    );

    /// <summary>Reports the value that was observed to quality monitoring.</summary>
    /// <returns>False, with a logged warning, if the report came too late or the prediction was not stored.</returns>
    Task<bool> ReportOutcomeAsync(
        string? predictionId,
        double actual,
        CancellationToken cancellationToken = default
    );
}
