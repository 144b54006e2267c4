namespace OrleansMl.Contracts.Serving.Forecasts;

/// <summary>The forecast for a series' next steps.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.SeriesForecast")]
public sealed record SeriesForecast
{
    /// <summary>The model.</summary>
    [Id(0)]
    public required string Model { get; init; }

    /// <summary>The version that served the request.</summary>
    [Id(1)]
    public required int Version { get; init; }

    /// <summary>The fraction of true values that the intervals should cover.</summary>
    [Id(2)]
    public required double Interval { get; init; }

    /// <summary>One forecast per step, in order.</summary>
    [Id(3)]
    public required IReadOnlyList<ForecastPoint> Points { get; init; }

    /// <summary>A caveat, such as that the series is new or short; otherwise null.</summary>
    [Id(4)]
    public string? Note { get; init; }

    /// <summary>The ID with which the outcomes of the steps are reported; null if no traffic policy routed the request.</summary>
    [Id(5)]
    public string? PredictionId { get; init; }
}
