using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace OrleansMl.Hosting.Operations;

/// <summary>The silo's own metrics and traces.</summary>
internal static class SiloTelemetry
{
    /// <summary>Name of the meter and of the trace source.</summary>
    public const string Name = "OrleansMl.Silo";

    private static readonly Meter Meter = new(Name);

    /// <summary>Traces of attempts.</summary>
    public static ActivitySource Activities { get; } = new(Name);

    /// <summary>Attempts ended, by <c>outcome</c>.</summary>
    public static Counter<long> Attempts { get; } =
        Meter.CreateCounter<long>(
            "oml.worker.attempts",
            description: "Attempts that ended on this silo, by outcome"
        );

    /// <summary>Losses between an Orleans stream and a topic, by <c>topic</c> and <c>cause</c>.</summary>
    public static Counter<long> StreamLosses { get; } =
        Meter.CreateCounter<long>(
            "oml.stream.lost",
            description: "Items of Orleans streams that did not reach their topic; a gap of unknown length counts once"
        );

    /// <summary>Bytes of checkpoints stored.</summary>
    public static Counter<long> CheckpointBytes { get; } =
        Meter.CreateCounter<long>(
            "oml.worker.checkpoint.size",
            "By",
            "Bytes of checkpoints stored"
        );

    /// <summary>Seconds from a checkpoint's arrival to its acceptance.</summary>
    public static Histogram<double> CheckpointSeconds { get; } =
        Meter.CreateHistogram<double>(
            "oml.worker.checkpoint.duration",
            "s",
            "Time to store and report a checkpoint"
        );

    /// <summary>A worker's resident memory, by <c>slot</c>.</summary>
    public static Gauge<long> ResidentBytes { get; } =
        Meter.CreateGauge<long>("oml.worker.memory", "By", "Resident memory of a slot's worker");

    /// <summary>1 while a health <c>check</c> fails, otherwise 0.</summary>
    public static Gauge<int> Problems { get; } =
        Meter.CreateGauge<int>(
            "oml.health.problem",
            description: "1 while the health check fails on this silo, otherwise 0"
        );

    /// <summary>1 while a link is broken, by <c>silo</c> and <c>peer</c>.</summary>
    public static Gauge<int> LinkBroken { get; } =
        Meter.CreateGauge<int>(
            "oml.link.broken",
            description: "1 while a silo cannot reach a peer or the database, or was removed for that reason, otherwise 0"
        );

    /// <summary>1 for a day after the database lost commits.</summary>
    public static Gauge<int> Rollback { get; } =
        Meter.CreateGauge<int>(
            "oml.database.rollback",
            description: "1 for a day after the database may have lost commits, and then 0"
        );

    /// <summary>Free bytes where the silo writes, by <c>place</c>.</summary>
    public static Gauge<long> DiskFree { get; } =
        Meter.CreateGauge<long>(
            "oml.disk.free",
            "By",
            "Free disk space in bytes, by storage location"
        );

    /// <summary>1 while a GPU slot's latest probe has failed, by <c>silo</c> and <c>slot</c>.</summary>
    public static Gauge<int> SlotUnavailable { get; } =
        Meter.CreateGauge<int>(
            "oml.slot.unavailable",
            description: "1 while the device of a GPU slot is missing or failing, otherwise 0"
        );
}
