using Orleans;

namespace OrleansMl.Client.Typed.Forecasts;

/// <summary>The forecast for one series at one time. Your grains can return and store it.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TypedForecast")]
public sealed record Forecast
{
    /// <summary>The time in UTC, or the local date of a next step of a day or more. Null unless the time is one date property.</summary>
    [Id(0)]
    public DateTime? Time { get; init; }

    /// <summary>The time property's value if that is an integer; otherwise null.</summary>
    [Id(1)]
    public long? Step { get; init; }

    /// <summary>The forecast, which is not rounded.</summary>
    [Id(2)]
    public required double Value { get; init; }

    /// <summary>The lower end of the interval.</summary>
    [Id(3)]
    public required double Lower { get; init; }

    /// <summary>The upper end of the interval. It can be below <see cref="Value"/> if nearly all values are 0.</summary>
    [Id(4)]
    public required double Upper { get; init; }

    /// <summary>The model version that made the prediction.</summary>
    [Id(5)]
    public int Version { get; init; }

    /// <summary>The ID with which to report the outcome. Null if the model does not track outcomes, or a version number was requested.</summary>
    [Id(6)]
    public string? Id { get; init; }

    /// <summary>Caveats about the row, such as a value that the model did not see in training.</summary>
    [Id(7)]
    public IReadOnlyList<string> Notes { get; init; } = Array.Empty<string>();

    /// <summary>The time if it is a string or spans several properties, whose values are joined with hyphens; otherwise null.</summary>
    [Id(8)]
    public string? Period { get; init; }
}
