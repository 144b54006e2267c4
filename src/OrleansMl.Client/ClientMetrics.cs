using System.Diagnostics.Metrics;
using OrleansMl.Contracts.Operations;

namespace OrleansMl.Client;

/// <summary>Records the metrics of this process's clients under the meter <c>OrleansMl.Client</c>. The metrics are listed in docs/operations/observability.md.</summary>
internal sealed class ClientMetrics(string transport)
{
    private static readonly Meter Meter = new(OrleansMlTelemetry.MeterName);

    private static readonly Histogram<double> Duration = Meter.CreateHistogram<double>(
        "oml.client.call.duration",
        "s",
        "Duration of model calls, including retries.",
        tags: null,
        // Matches the silos' bucket resolution, so comparing the two reveals network latency.
        new InstrumentAdvice<double> { HistogramBucketBoundaries = DurationBuckets.Between(-5, 2) }
    );

    private static readonly Counter<long> Tries = Meter.CreateCounter<long>(
        "oml.client.retries",
        "{retry}",
        "Retried requests."
    );

    private static readonly Counter<long> HedgesSent = Meter.CreateCounter<long>(
        "oml.client.hedges",
        "{request}",
        "The number of hedged requests, which are extra copies of slow requests."
    );

    private static readonly Counter<long> HedgesWon = Meter.CreateCounter<long>(
        "oml.client.hedges.won",
        "{request}",
        "The number of hedged requests that finished before the original request."
    );

    private static readonly Counter<long> Circuits = Meter.CreateCounter<long>(
        "oml.client.circuits.opened",
        "{circuit}",
        "The number of times that the circuit breaker opened because an endpoint did not respond."
    );

    private readonly KeyValuePair<string, object?> _transport = new("transport", transport);

    /// <summary>Whether a metrics listener collects call durations.</summary>
    public static bool IsTimed => Duration.Enabled;

    /// <summary>Records a finished call with the outcome <c>ok</c>, <c>cancelled</c> or an error code.</summary>
    public void Called(TimeSpan duration, string outcome) =>
        Duration.Record(duration.TotalSeconds, _transport, new("outcome", outcome));

    public void Retried() => Tries.Add(1, _transport);

    public void Hedged() => HedgesSent.Add(1, _transport);

    public void HedgeWon() => HedgesWon.Add(1, _transport);

    public void Opened(Uri endpoint) =>
        Circuits.Add(1, _transport, new("endpoint", endpoint.Authority));
}
