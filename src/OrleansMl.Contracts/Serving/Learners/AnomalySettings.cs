using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving.Learners;

/// <summary>The settings of anomaly detection per key.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AnomalySettings")]
public sealed record AnomalySettings
{
    /// <summary>The field of an event that holds the number to watch.</summary>
    [Id(0)]
    public required string Value { get; init; }

    /// <summary>The field that holds the time, as ISO 8601 or Unix seconds. Default: the time of publication.</summary>
    [Id(1)]
    public string? Time { get; init; }

    /// <summary>The fraction of normal events that may be reported, 0.0001 to 0.05. Default 0.001.</summary>
    [Id(2)]
    [JsonPropertyName("false_alarm_rate")]
    public double FalseAlarmRate { get; init; } = 0.001;

    /// <summary>The topic that receives the alerts, which is created if it does not exist.</summary>
    [Id(3)]
    public string? Output { get; init; }

    /// <summary>Publishes an alert when no event of a key has arrived for this long, at least 1. Default: no such alerts.</summary>
    [Id(4)]
    [JsonPropertyName("silent_after_seconds")]
    public double? SilentAfterSeconds { get; init; }

    /// <summary>The IANA time zone of the daily and weekly patterns, and of times without an offset. Default: UTC.</summary>
    [Id(5)]
    [JsonPropertyName("time_zone")]
    public string? TimeZone { get; init; }

    /// <summary>Which deviations raise an alert: <c>up</c>, <c>down</c> or <c>both</c> (default).</summary>
    [Id(6)]
    public string? Direction { get; init; }

    /// <summary>The smallest distance from the expected value that raises an alert, in the unit of the values. Default 0.</summary>
    [Id(7)]
    [JsonPropertyName("min_deviation")]
    public double? MinDeviation { get; init; }

    /// <summary>Whether the value is a running total, whose increase is watched. A decrease is a restart.</summary>
    [Id(8)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Counter { get; init; }

    /// <summary>The number of equal values in a row that raises an alert, at least 2; 0 for never. Default: learned for each key.</summary>
    [Id(9)]
    [JsonPropertyName("stuck_after")]
    public int? StuckAfter { get; init; }
}
