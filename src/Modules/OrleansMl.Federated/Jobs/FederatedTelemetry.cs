using System.Diagnostics.Metrics;
using OrleansMl.Services.Operations;

namespace OrleansMl.Federated.Jobs;

/// <summary>Metrics of federated jobs. No tag identifies a job or device, except in <see cref="PrivacyGauges"/>.</summary>
internal static class FederatedTelemetry
{
    private static readonly Meter Meter = new(GrainTelemetry.Name);

    /// <summary>Finished rounds, by <c>outcome</c>: done or failed.</summary>
    public static Counter<long> Rounds { get; } =
        Meter.CreateCounter<long>(
            "oml.federated.rounds",
            description: "Finished rounds, by outcome"
        );

    /// <summary>Updates accepted in finished rounds.</summary>
    public static Counter<long> Updates { get; } =
        Meter.CreateCounter<long>(
            "oml.federated.updates",
            description: "Updates counted in finished rounds"
        );

    /// <summary>Seconds from a round's opening to its end.</summary>
    public static Histogram<double> RoundSeconds { get; } =
        Meter.CreateHistogram<double>(
            "oml.federated.round.duration",
            "s",
            "Time from a round's opening to its end"
        );

    /// <summary>Jobs that ended, by <c>phase</c>.</summary>
    public static Counter<long> JobsEnded { get; } =
        Meter.CreateCounter<long>(
            "oml.federated.jobs",
            description: "Federated jobs that ended, by phase"
        );
}
