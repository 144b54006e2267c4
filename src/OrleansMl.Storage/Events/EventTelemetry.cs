using System.Diagnostics.Metrics;

namespace OrleansMl.Storage.Events;

/// <summary>Event metrics. Tags are topic and group names, so their cardinality is bounded.</summary>
internal static class EventTelemetry
{
    private static readonly Meter Meter = new("OrleansMl.Storage");

    /// <summary>Events appended by this silo, by <c>topic</c>, excluding duplicates.</summary>
    public static Counter<long> Published { get; } =
        Meter.CreateCounter<long>("oml.events.published", description: "Events appended, by topic");

    /// <summary>Events consumed through this silo, by <c>topic</c> and <c>group</c>.</summary>
    public static Counter<long> Consumed { get; } =
        Meter.CreateCounter<long>(
            "oml.events.consumed",
            description: "Events whose effect was committed, by topic and group"
        );

    /// <summary>Dead letters made through this silo, by <c>topic</c> and <c>group</c>.</summary>
    public static Counter<long> Dead { get; } =
        Meter.CreateCounter<long>(
            "oml.events.dead",
            description: "Dead-lettered events, by topic and group"
        );

    /// <summary>Consumer lag by <c>topic</c> and <c>group</c>, as last seen by this silo.</summary>
    public static Gauge<long> Lag { get; } =
        Meter.CreateGauge<long>(
            "oml.events.lag",
            description: "Events not consumed, by topic and group"
        );

    public static KeyValuePair<string, object?> Tag(string name, string value) => new(name, value);
}
