namespace OrleansMl.Contracts.Serving.Forecasts;

/// <summary>An observation of a series.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.SeriesValue")]
public sealed record SeriesValue
{
    /// <summary>A date such as <c>2026-03-31</c> or <c>2026-03-31T08:00:00Z</c>, or a period or integer as the time column writes it. Several time columns are joined with hyphens.</summary>
    [Id(0)]
    public required string Time { get; init; }

    /// <summary>The observed value.</summary>
    [Id(1)]
    public required double Value { get; init; }

    /// <summary>The values that the columns known ahead had at this time, by column name and written as in a CSV file. If no observation has them, the series gets the effects of the average series.</summary>
    [Id(2)]
    public IReadOnlyDictionary<string, string?>? Known { get; init; }
}
