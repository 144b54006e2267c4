namespace OrleansMl.Contracts.Serving.Forecasts;

/// <summary>The forecast for one step.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ForecastPoint")]
public sealed record ForecastPoint
{
    /// <summary>The time, written like <see cref="SeriesValue.Time"/>.</summary>
    [Id(0)]
    public required string Time { get; init; }

    /// <summary>The forecast.</summary>
    [Id(1)]
    public required double Value { get; init; }

    /// <summary>The lower end of the interval.</summary>
    [Id(2)]
    public required double Lower { get; init; }

    /// <summary>The upper end of the interval.</summary>
    [Id(3)]
    public required double Upper { get; init; }
}
