namespace OrleansMl.Contracts.Serving.Forecasts;

/// <summary>Asks for the next steps of one series.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ForecastRequest")]
public sealed record ForecastRequest
{
    /// <summary>The values of the columns that identify the series, by column name. Omit it if the model has one series, or if you send the history.</summary>
    [Id(0)]
    public IReadOnlyDictionary<string, string>? Series { get; init; }

    /// <summary>The number of steps, up to the model's horizon. Default: one per entry of <see cref="Known"/>, or else the horizon.</summary>
    [Id(1)]
    public int? Steps { get; init; }

    /// <summary>For each step, the values of the columns that are known ahead, by column name and written as in a CSV file.</summary>
    [Id(2)]
    public IReadOnlyList<IReadOnlyDictionary<string, string?>>? Known { get; init; }

    /// <summary>The series' observations, which replace those in the model's dataset; null uses the dataset.</summary>
    [Id(3)]
    public IReadOnlyList<SeriesValue>? History { get; init; }
}
