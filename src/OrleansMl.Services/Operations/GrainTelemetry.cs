using System.Diagnostics.Metrics;

namespace OrleansMl.Services.Operations;

/// <summary>Grain metrics. Names and tags never contain caller-supplied values.</summary>
internal static class GrainTelemetry
{
    public const string Name = "OrleansMl.Grains";

    private static readonly Meter Meter = new(Name);

    /// <summary>Attempts that ended, by <c>outcome</c>.</summary>
    public static Counter<long> AttemptsEnded { get; } =
        Meter.CreateCounter<long>(
            "oml.training.attempts",
            description: "Attempts that ended, by outcome"
        );

    /// <summary>Runs that ended, by <c>phase</c>.</summary>
    public static Counter<long> RunsEnded { get; } =
        Meter.CreateCounter<long>("oml.training.runs", description: "Runs that ended, by phase");

    public static Counter<long> MovableCalls { get; } =
        Meter.CreateCounter<long>(
            "oml.rebalancing.calls",
            description: "Calls to grains that can move to a less busy silo"
        );

    public static Counter<long> LeasesLost { get; } =
        Meter.CreateCounter<long>(
            "oml.training.leases.lost",
            description: "Leases of compute slots that were lost"
        );

    public static Gauge<long> Queue { get; } =
        Meter.CreateGauge<long>("oml.training.queue", description: "Runs waiting for a slot");

    public static Gauge<long> Leases { get; } =
        Meter.CreateGauge<long>("oml.training.leases", description: "Compute slots in use");

    /// <summary>Slots that queued tasks wait for, by <c>accelerator</c>.</summary>
    public static Gauge<long> QueueDepth { get; } =
        Meter.CreateGauge<long>(
            "oml.pool.queue.depth",
            description: "Compute slots that queued tasks are waiting for, by accelerator"
        );

    /// <summary>Leased slots, by <c>accelerator</c>.</summary>
    public static Gauge<long> SlotsBusy { get; } =
        Meter.CreateGauge<long>(
            "oml.pool.slots.busy",
            description: "Compute slots in use, by accelerator"
        );

    public static Counter<long> VersionsRegistered { get; } =
        Meter.CreateCounter<long>("oml.models.registered", description: "Versions registered");

    /// <summary>Rejected grain calls from outside the silos.</summary>
    public static Counter<long> GrainCallsDenied { get; } =
        Meter.CreateCounter<long>(
            "oml.grain_calls.refused",
            description: "Grain calls from outside the silos without a token that permits them"
        );

    /// <summary>Model versions loaded on this silo, by <c>result</c>.</summary>
    public static Counter<long> Loads { get; } =
        Meter.CreateCounter<long>("oml.predictor.loads", description: "Loads of model versions");

    /// <summary>Prediction latency in seconds, including the wait for a thread.</summary>
    public static Histogram<double> PredictionSeconds { get; } =
        Meter.CreateHistogram<double>(
            "oml.predictor.duration",
            "s",
            "Prediction latency of a loaded model"
        );

    /// <summary>Sequence requests, by <c>result</c>: applied or repeated.</summary>
    public static Counter<long> SequenceCalls { get; } =
        Meter.CreateCounter<long>(
            "oml.sequence.calls",
            description: "Sequence requests, by whether they were applied or were duplicates"
        );

    /// <summary>Ended sequences, by <c>reason</c>.</summary>
    public static Counter<long> SequencesEnded { get; } =
        Meter.CreateCounter<long>(
            "oml.sequence.ends",
            description: "Sequences that ended or expired"
        );

    public static KeyValuePair<string, object?> Tag(string name, object value) =>
        new(name, value.ToString());
}
