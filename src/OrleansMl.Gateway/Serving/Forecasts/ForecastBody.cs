using System.Text.Json;
using OrleansMl.Contracts.Serving.Forecasts;

namespace OrleansMl.Gateway.Serving.Forecasts;

/// <summary>Asks for the next steps of one series.</summary>
internal sealed record ForecastBody
{
    /// <summary>The values of the columns that identify the series. Omit it if the model has one series, or if you send the history.</summary>
    public IReadOnlyDictionary<string, JsonElement>? Series { get; init; }

    /// <summary>The number of steps, up to the model's horizon. Default: one per entry of 'known', or else the horizon.</summary>
    public int? Steps { get; init; }

    /// <summary>For each step, the values of the columns that are known ahead.</summary>
    public IReadOnlyList<IReadOnlyDictionary<string, JsonElement>>? Known { get; init; }

    /// <summary>The series' observations, which replace those in the model's dataset.</summary>
    public IReadOnlyList<Observation>? History { get; init; }

    /// <summary>Writes the values as text, which the model's inputs then parse.</summary>
    public ForecastRequest ToRequest() =>
        new()
        {
            Series = Series
                ?.Where(pair => TextOf(pair.Value) is not null)
                .ToDictionary(pair => pair.Key, pair => TextOf(pair.Value)!),
            Steps = Steps,
            Known = Known
                ?.Select(row =>
                    row?.ToDictionary(pair => pair.Key, pair => TextOf(pair.Value)) ?? []
                )
                .ToList(),
            History = History
                ?.Select(each => new SeriesValue
                {
                    Time = TextOf(each?.Time ?? default) ?? "",
                    Value = each?.Value ?? double.NaN,
                    Known = each?.Known?.ToDictionary(pair => pair.Key, pair => TextOf(pair.Value)),
                })
                .ToList(),
        };

    private static string? TextOf(JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.Null or JsonValueKind.Undefined => null,
            JsonValueKind.String => value.GetString(),
            _ => value.GetRawText(),
        };

    /// <summary>An observation of a series.</summary>
    internal sealed record Observation
    {
        /// <summary>A date, or an integer if the time column counts steps.</summary>
        public required JsonElement Time { get; init; }

        /// <summary>The observed value.</summary>
        public required double Value { get; init; }

        /// <summary>The values that the columns known ahead had at this time.</summary>
        public IReadOnlyDictionary<string, JsonElement>? Known { get; init; }
    }
}
