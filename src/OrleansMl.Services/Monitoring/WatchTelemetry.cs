using System.Diagnostics.Metrics;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Monitoring;

internal static class WatchTelemetry
{
    private static readonly Meter Meter = new(GrainTelemetry.Name);

    public static Counter<long> Calls { get; } =
        Meter.CreateCounter<long>("oml.watch.calls", description: "Monitored requests");

    /// <summary>Dropped request copies, by <c>reason</c>.</summary>
    public static Counter<long> Dropped { get; } =
        Meter.CreateCounter<long>(
            "oml.watch.dropped",
            description: "Request copies dropped by monitoring, by reason: queue, loading, versions, payloads, predictions, unwritable"
        );

    public static Counter<long> Unstored { get; } =
        Meter.CreateCounter<long>(
            "oml.watch.unstored",
            description: "Predictions of continuous training that were answered before they were stored"
        );

    public static Counter<long> Outliers { get; } =
        Meter.CreateCounter<long>("oml.watch.outliers", description: "Rows that were outliers");

    /// <summary>Alerts, by <c>change</c>: raised, cleared.</summary>
    public static Counter<long> Alerts { get; } =
        Meter.CreateCounter<long>(
            "oml.watch.alerts",
            description: "Alerts raised and cleared, by change"
        );

    public static Counter<long> PayloadRows { get; } =
        Meter.CreateCounter<long>(
            "oml.watch.payload.rows",
            description: "Request rows logged to datasets"
        );
}
