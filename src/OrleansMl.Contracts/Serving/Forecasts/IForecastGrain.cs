using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving.Forecasts;

/// <summary>Forecasts the next steps of a series. The grain's key is the model's name, and it runs on the silo that receives the call.</summary>
[Alias("oml.IForecastGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Model)]
public interface IForecastGrain : IGrainWithStringKey
{
    /// <summary>Returns the forecast.</summary>
    /// <param name="reference">A version number, an alias or <c>latest</c>; empty to let the traffic policy or the champion decide.</param>
    /// <param name="request">The series and the steps.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="InvalidInputException">The model is not a forecast, or the request does not fit it.</exception>
    /// <exception cref="NotFoundException">No such model or version.</exception>
    [Alias("Forecast")]
    [ClientAccess(Permission.Predict, ClientScope.Key)]
    Task<SeriesForecast> ForecastAsync(
        string reference,
        ForecastRequest request,
        CancellationToken cancellationToken
    );
}
